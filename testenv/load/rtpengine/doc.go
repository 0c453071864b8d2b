// Package rtpengine runs rtpengine in user space, as the baseline for forwarded calls.
package rtpengine
