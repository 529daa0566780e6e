# Reads how BCM runs this etcd cluster: overlays, data directory, peer URLs. Inputs override what is read. Registers `site`; `site.inputs`
# are the inputs that a command about the same cluster must repeat.
- name: "5.1 Read from BCM how it runs etcd"
  etcd_site:
    etcd_cluster: "{{ etcd_cluster }}"
    overlay: "{{ overlay | default('') }}"
    learners_overlay: "{{ learners_overlay | default('') }}"
    data_dir: "{{ spool | default('') }}"
    certificate_dir: "{{ config_dir | default('') }}"
    api_hosts: "{{ api_hosts | default([]) }}"
  register: site
