net.ipv4.ip_forward: 1
max-size: "{{ 1 + 1 }}"
groups: [adm]
