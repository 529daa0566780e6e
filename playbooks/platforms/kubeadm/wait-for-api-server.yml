- name: Wait until the API server on {{ node }} is ready
  api_server_status: { hosts: ["{{ node }}"], timeout: 60 }
  when: plan.alarms | default([]) == []
