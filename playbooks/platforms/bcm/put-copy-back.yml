# Restores and starts the member on `node`, which is reinstalled after its `boot`, unless its copy is stale or gone.
- vars:
    is_back: "{{ device.status == 'UP' and device.boot_id not in [boot, ''] }}"
    assumes_copy: "{{ check_mode and not is_back }}"
    plans_start: "{{ device.boot_id == boot }}"
  block:
    - name: Find out whether {{ node }} is back
      cmsh_device: { node: "{{ node }}" }
      register: device
    - include_tasks: ../../steps/restore-member.yml
      vars: { on_stale: leave }
    # A good copy can still become stale.
    - name: Only if the copy is stale or gone
      debug: { msg: the copy is stale or gone, in_plan: true, as_condition: true }
      when: check_mode and (assumes_copy or was_put_back)
