// Spanish.
export default {
};
