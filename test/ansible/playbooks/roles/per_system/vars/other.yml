picked: vars of the role
