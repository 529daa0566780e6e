# Registers `site`: how the platform runs this etcd cluster. Inputs override what is read.
- name: Read how the cluster is set up
  etcd_site:
    overlay: "{{ overlay | default('') }}"
    learners_overlay: "{{ learners_overlay | default('') }}"
    data_dir: "{{ spool | default('') }}"
    certificate_dir: "{{ config_dir | default('') }}"
    api_hosts: "{{ api_hosts | default([]) }}"
    urls_of: >-
      {{ [node | default(''), nodes | default([]), to | default(''), replacement | default(''), from | default('')]
      | flatten | select | list }}
  register: site
