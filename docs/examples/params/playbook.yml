- name: Typed inputs
  hosts: node001
  params:
    node:
      type: string
      description: The node to look at
      pattern: "^node[0-9]{3}$"
      minLength: 7
      maxLength: 7
    role: { type: string, enum: [voter, learner], default: voter }
    tries: { type: integer, minimum: 1, maximum: 9, default: 3 }
    seconds: { type: number, default: "{{ tries * 2 }}" }
    password: { type: string, secret: true, default: swordfish }
    ports:
      type: array
      items: { type: integer }
      minItems: 1
      maxItems: 2
      uniqueItems: true
      default: [2379, 2380]
    limits:
      type: object
      properties: { memory: { type: integer } }
      required: [memory]
      additionalProperties: false
      default: { memory: 512 }
  common_params: [backup_dir]
  tasks:
    - debug: { msg: "{{ node }}, a {{ role }}: {{ tries }} tries, {{ seconds }} s, {{ ports }}, {{ limits.memory }}" }
    - debug: { msg: "{{ password }}" }
    - debug: { msg: "{{ backup_dir }}" }
