- name: Once for each item
  hosts: node001
  tasks:
    - debug: { msg: "{{ number }}: {{ port.name }} {{ port.value }}" }
      loop: "{{ {'client': 2379, 'peer': 2380} | dict2items(key_name='name') }}"
      loop_control: { loop_var: port, index_var: number, label: "{{ port.name }}", pause: 0 }
    - debug: { msg: "{{ item }}" }
      loop: [3, 5, 7]
      loop_control: { break_when: item > 4 }
    - debug: { msg: "{{ item }}" }
      loop: [a, b]
      loop_control: { parallel: true }
