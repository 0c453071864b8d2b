// German.
export default {
};
