/** The id of the connection to the lab's empty servers, to which its shop can be moved. */
export const LAB_NEW_PROFILE = 'lab-new';
