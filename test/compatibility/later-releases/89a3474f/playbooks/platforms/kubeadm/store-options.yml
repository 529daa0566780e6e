# `kubeadm upgrade` writes the manifests anew from this configuration.
- name: Store the options in kubeadm's configuration
  kubeadm_etcd_options: { options: "{{ options }}" }
