semantics: ansible
