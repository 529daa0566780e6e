kernel_family: penguin
