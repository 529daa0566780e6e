# `unknown` are the connected clients whose files quorate does not update.
- name: Check that no unknown client would be locked out
  assert:
    that: unknown == [] or 'unknown-clients' in allowed_risks
    fail_msg: >-
      clients are connected that quorate does not know: {{ unknown | join(', ') }}. New certificates lock them out
      unless they trust the new authority. Once they do: --allow unknown-clients
    purpose: To get the file of authorities for them first
    next: { playbook: rotate-authority, inputs: { trust_only: true, authority: "{{ same_authority }}" } }
