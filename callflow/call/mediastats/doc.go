// Package mediastats describes the audio quality of calls: the figures of one stay, the reports that a focus sends to an
// ingress, and a histogram of mean opinion scores (MOS). The JSON of [Quality] is stored with each usage record, and that of
// [Reception] in the trace of each answered leg.
package mediastats
