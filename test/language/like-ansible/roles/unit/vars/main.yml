verb: restart
