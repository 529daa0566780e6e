/** The user of every host of a lab who is not root, and may use sudo without a password. */
export const ADMIN = { name: 'admin', id: 1000, home: '/home/admin' } as const;
