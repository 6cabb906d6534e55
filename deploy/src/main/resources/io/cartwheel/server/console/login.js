// The credentials that the user has typed. They belong to this tab, and end with it.

/** @typedef {{user: string, password: string}} Login */

const STORAGE_KEY = "cartwheel-login";

/** @returns {Login | null} */
export const storedLogin = () => JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? "null");

/** @param {Login} login */
export const storeLogin = (login) => sessionStorage.setItem(STORAGE_KEY, JSON.stringify(login));

export const forgetLogin = () => sessionStorage.removeItem(STORAGE_KEY);
