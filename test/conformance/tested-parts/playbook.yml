- name: conditions that ask for a part of a map, and a list that went through text
  hosts: node001
  vars: { site: { name: north }, names: [{ name: North }], no_key: false }
  tasks:
    - debug: { msg: "{{ site.port }}" }
      when: "'port' in site"
    - debug: { msg: "{{ site.port }}" }
      when: site.port is defined
    - debug: { msg: "{{ site.port if 'port' in site else 'none' }} {% if 'port' in site %}{{ site.port }}{% endif %}" }
    - debug: { msg: "{{ site[no_key] | default('none') }}" }
    - debug: { msg: "{% for one in [1, 2, 3] %}{{ loop.cycle('odd', 'even') }} {% endfor %}" }
    - debug: { msg: "{{ item.name }}" }
      loop: "{{ names | to_json | lower | from_json }}"
    - set_fact: same={{ '{{ 1 }}' == 'HO' + 'ME' }}
    - debug: { msg: "{{ same }}" }
    - raw: echo raw creates=/etc/passwd
