is_wanted: no
umask: 022
day: 08
ratio: 2.0
label: "{{ inventory_hostname }}-{{ release }}"
own_name: "{{ inventory_hostname }}"
braces: !unsafe "{{ a }}"
