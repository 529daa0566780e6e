# Brings a cluster of kubeadm back after all of its control-plane nodes are lost, from an off-site copy that has the
# files of Kubernetes. The fresh `node` becomes the only control-plane node, with the old objects and the old
# authorities, so the old kubeconfigs and the workers keep working. Everything written after the copy is lost. The run
# lists the files that it would install, and asks first.
#
#   quorate run rebuild-control-plane -e node=cp1 -e snapshot=offsite:etcd -e offsite_key=etcd-offsite.key
#
# If the run is interrupted, run it again.
#
# The node may have a new name and address. It gets new certificates, and the labels and taints of the old node.
# Certificates keep their directory, such as kubespray's /etc/kubernetes/ssl, and `pki` then becomes a link to it. No
# existing file is replaced.
#
# The run refuses if another host of the inventory still has etcd or its data. It also refuses if the node can reach the
# old control plane, so a drill needs a network of its own. That check needs openssl on the node.
- name: Rebuild a lost control plane
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: node, description: "A fresh node with kubeadm, the kubelet and a container runtime" }
    snapshot: { type: string, description: "An off-site copy, or a remote of rclone for its newest copy" }
    lost:
      description: Control-plane nodes that do not answer, and that you know to be off or lost
      type: nodes
      unlisted: true
      default: []
  common_params: [etcd_cluster, backup_dir, offsite_key, scratch_dir, start_timeout]
  tasks:
    - name: Plan the rebuild
      block:
        - name: Check the copy and the nodes
          kubeadm_rebuild_plan:
            snapshot: "{{ snapshot }}"
            offsite_key: "{{ offsite_key }}"
            scratch_dir: "{{ scratch_dir }}"
            lost: "{{ lost }}"
          delegate_to: "{{ node }}"
          check_mode: false
          register: planned
        - name: List the files
          debug: { msg: "{{ planned.summary }}" }
        - name: Ask before they are installed
          pause:
            prompt: "Trust this copy, and install its {{ planned.files | length }} files on {{ node }}?"
            confirm: true

    - name: Rebuild the control plane
      block:
        - name: Install the files, restore the snapshot and start the kubelet
          kubeadm_rebuild:
            snapshot: "{{ planned.snapshot }}"
            digest: "{{ planned.digest }}"
            offsite_key: "{{ offsite_key }}"
            scratch_dir: "{{ scratch_dir }}"
            lost: "{{ lost }}"
            timeout: "{{ start_timeout }}"
          delegate_to: "{{ node }}"
          register: rebuilt

    - name: Verify
      when: not check_mode
      block:
        - name: Check that the node is the only voter, and healthy
          etcd_postconditions: { voters: ["{{ node }}"], healthy: ["{{ node }}"], via: ["{{ node }}"] }
        - import_tasks: steps/take-first-snapshot.yml
          vars: { via: ["{{ node }}"] }
        - name: Report the nodes that are gone
          debug:
            msg: >-
              remove the lost nodes from Kubernetes: kubectl delete node
              {{ rebuilt.other_nodes | map('quote') | join(' ') }}
          when: rebuilt.other_nodes != []
        - name: Report what is left to do
          debug:
            msg: >-
              add further control-plane nodes with extend-to-three, and set up the snapshots and their copies again with
              schedule-snapshots
