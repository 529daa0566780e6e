/** Checks whether the host of a URL or of a command is the machine itself. */
export const isLoopbackHost = (host: string): boolean => /^(127\.[\d.]+|localhost|\[::1\])$/.test(host);
