// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

// Enrollment is the body of POST /v1/x/enroll and /v1/x/enroll/plan. It has either a file or names.
type Enrollment struct {
	File     []byte            `json:"file"`     // base64 in JSON, so that any encoding survives
	Filename string            `json:"filename"` // its extension selects the format
	Names    string            `json:"names"`    // a host range
	BMCs     string            `json:"bmcs"`     // a host range in the order of the names
	Defaults map[string]string `json:"defaults"` // by column
	Only     []string          `json:"only"`     // the names that this request is for; nil = all
	Manage   bool              `json:"manage"`   // verify the new nodes
}

// Plan is the answer to an Enrollment.
type Plan struct {
	Machines []Machine `json:"machines"`
	Warnings []string  `json:"warnings,omitempty"` // about the whole input
}

// Machine is one machine of an Enrollment. The request bodies hold passwords and stay out of the answer.
type Machine struct {
	Name  string   `json:"name"`
	BMC   string   `json:"bmc"`
	MACs  []string `json:"macs"`           // of the ports that it lacked
	UUID  string   `json:"uuid,omitempty"` // "" = it has no node
	Error string   `json:"error,omitempty"`

	Node  map[string]any   `json:"-"`
	Ports []map[string]any `json:"-"`
}
