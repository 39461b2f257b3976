// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import "ferrite/node"

// Contact is how a reading of the power sync has ended: with an answer, or with the cause of its failure.
type Contact int

// The states of a contact. Conductors send these numbers to each other, so new ones go to the end.
const (
	Untried Contact = iota
	Answers
	Silent
	RefusesLogin
	UnknownName
	ExpiredCertificate
	UntrustedCertificate
	NoHandshake
	NoSession
	BadAnswer
	DemandsPassword
)

// Failure has the words for one cause of failed readings.
type Failure struct {
	Name      string // in metrics and in the log, and the ID of its problem
	Condition string // it follows "the BMC"
	Advice    string
}

// Failures describes each Contact that is a failure.
var Failures = map[Contact]Failure{
	Silent:       {"contact", "does not answer", "check its power, its address and the network"},
	RefusesLogin: {"login", "refuses the login", "correct the user and the password in driver_info"},
	UnknownName:  {"dns", "has a name that does not resolve", "check its address and the conductor's DNS"},
	NoHandshake:  {"tls", "fails the TLS handshake", `run "ferrite bmc check" for the details`},
	NoSession:    {"sessions", "has no free session", "close the sessions of other tools, or restart the BMC"},
	BadAnswer:    {"answer", "gives an unusable answer", `run "ferrite bmc check" for the details`},

	DemandsPassword: {"password", "demands a new password", `set one with "ferrite node bmc-password" and a new key`},

	ExpiredCertificate: {"expired", "has an expired certificate", "renew it, or correct the conductor's clock"},
	UntrustedCertificate: {
		"untrusted", "has an untrusted certificate",
		"check the names in it, or add its authority to redfish_verify_ca or to the host's trust store, and reload",
	},
}

// Failed reports whether the reading has brought no power state.
func (c Contact) Failed() bool { return c > Answers }

// BadCertificate reports whether the conductor has rejected the BMC's certificate.
func (c Contact) BadCertificate() bool { return c == ExpiredCertificate || c == UntrustedCertificate }

func (c Contact) faults(maybeLogin bool) []Fault {
	f, failed := Failures[c]
	if !failed {
		return nil
	}
	fault := Fault{ID: f.Name, Kind: BMC, Condition: f.Condition, Severity: node.HealthWarning}
	if c == Silent && maybeLogin {
		fault.Condition += ", or the password is wrong"
		fault.Text = "The driver cannot tell which. If all machines of this device fail, check the user and the password first, " +
			"because further tries can lock the account."
	}
	return []Fault{fault}
}
