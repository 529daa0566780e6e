- hosts: all
  params:
    folder: { type: string }
    gate: { type: string, enum: [none, test, wait], default: none }
  tasks:
    - name: First
      shell: "echo first >> {{ folder }}/log"
      register: first
    - name: Greet
      greeting: { path: "{{ folder }}/motd", text: welcome }
    - name: Test the gate
      command: "test -e {{ folder }}/gate"
      changed_when: false
      when: gate == 'test'
    - name: Wait for the gate
      wait_for: { path: "{{ folder }}/gate", timeout: 60 }
      when: gate == 'wait'
    - name: Last
      shell: "echo last {{ first.rc }} >> {{ folder }}/log"
