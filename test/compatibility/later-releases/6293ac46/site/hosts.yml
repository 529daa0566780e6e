all:
  hosts:
    here: { connection: local }
