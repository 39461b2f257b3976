// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmccheck

// Result says how far a feature was seen to work.
type Result string

// The results.
const (
	Works    Result = "works"
	Partly   Result = "partly" // some of it could not be read
	Failed   Result = "failed"
	Absent   Result = "not offered"
	NotTried Result = "not tried" // reading cannot show it, or the check has ended before
)

// Finding is the result for one feature.
type Finding struct {
	Feature  string   `json:"feature"`
	Result   Result   `json:"result"`
	Detail   string   `json:"detail,omitzero"`
	Request  *Request `json:"request,omitzero"`   // what an update would send
	Problems []string `json:"problems,omitempty"` // what could not be read, in the driver's words
}

// Request is a request that was not sent.
type Request struct {
	Method     string         `json:"method"`
	Path       string         `json:"path"`
	Parameters map[string]any `json:"parameters,omitempty"`
}

// Protocol is the report of one driver.
type Protocol struct {
	Driver   string    `json:"driver"`
	Usable   bool      `json:"usable"` // the login has worked, and the power state is known
	Serial   string    `json:"serial,omitzero"`
	GUID     string    `json:"guid,omitzero"`
	Requests int       `json:"requests"` // for IPMI, without those of the session itself
	Findings []Finding `json:"findings"`
}
