# `kubeadm upgrade` writes the manifests anew from this configuration, so from here on the options are not taken back.
- meta: clear_undo

- name: Store the options in kubeadm's configuration
  kubeadm_etcd_options: { options: "{{ options }}" }
