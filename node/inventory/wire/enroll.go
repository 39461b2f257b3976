// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import "strings"

// Enrollment is the body of POST /v1/x/enroll and /v1/x/enroll/plan. It has either a file or names.
type Enrollment struct {
	File     []byte            `json:"file"`     // base64 in JSON, so that any encoding survives
	Filename string            `json:"filename"` // its extension selects the format
	Names    string            `json:"names"`    // a host range
	BMCs     string            `json:"bmcs"`     // a host range in the order of the names
	Defaults map[string]string `json:"defaults"` // by column
	Only     []string          `json:"only"`     // the names that this request is for; nil = all
	Manage   bool              `json:"manage"`   // verify the new nodes
	Allow    []string          `json:"allow"`    // "mark" = a node that was released or made available may be marked as in use

	Columns            map[string]string `json:"columns"`              // the field for a heading of the file; "" = leave it out
	IgnoreOtherColumns bool              `json:"ignore_other_columns"` // instead of refusing unknown ones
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
	Code  string   `json:"code,omitempty"`
	Retry string   `json:"retry,omitempty"`

	IPs        []string `json:"ips,omitempty"`        // of the column ip
	Unverified string   `json:"unverified,omitempty"` // why it stays in state enroll despite Manage

	Verifying         bool        `json:"verifying,omitempty"`          // a later plan has its verdict
	VerificationError string      `json:"verification_error,omitempty"` // why its last verification has failed
	SerialCheck       SerialCheck `json:"serial_check,omitempty"`       // as in Arrived, like the next two
	Unapplied         []string    `json:"unapplied,omitempty"`
	Warnings          []string    `json:"warnings,omitempty"`

	RowOfSerial RowOfSerial `json:"-"`
	Arrival     Arrival     `json:"-"`
	Refusal     error       `json:"-"` // why it cannot be protected, so that nothing is written for it
}

// Take copies the conductor's verdict.
func (m *Machine) Take(found Arrived) {
	m.SerialCheck, m.Unapplied, m.Warnings = found.SerialCheck, found.Unapplied, found.Warnings
	m.Error, m.Code, m.Retry = m.RowOfSerial.Explain(found), found.Code, found.Retry
}

// RowOfSerial has the names of the machines of one input, by their serial numbers in lower case.
type RowOfSerial map[string]string

// Explain returns the error of a machine, and adds the row that has the serial number of its BMC.
func (rows RowOfSerial) Explain(found Arrived) string {
	other := rows[strings.ToLower(found.Serial)]
	if found.Error == "" || found.SerialCheck != SerialDiffers || other == "" {
		return found.Error
	}
	return found.Error + "; the file has the BMC's number for " + other + ", so rows may be swapped"
}
