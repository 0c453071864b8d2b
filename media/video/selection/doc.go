// Package selection decides which sources a receiver sees, and in which layer. It is pure.
//
// Sources are ranked: the one on the stage, shared screens, and then cameras by recent speech ([Speakers]). The first N get their
// smallest layer, as far as the bandwidth goes. The remainder improves the stage, and then the others in turns. No source gets a
// larger layer than its tile needs.
package selection
