# For https://pre-commit.com; docs/reference/lint-settings.md shows it at work.
- id: quorate-lint
  name: quorate lint
  description: Checks playbooks without touching a host.
  # quorate is what is on the PATH. The whole tree is checked: what one file includes is found wrong in another.
  language: system
  entry: quorate lint
  args: [.]
  pass_filenames: false
  # A template can have any name, and pre-commit does not list deleted files.
  always_run: true
