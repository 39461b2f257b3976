// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import "errors"

// Demand is the message by which a BMC that has accepted a login asks for a new password before anything else.
type Demand string

// The demands.
const (
	standardDemand Demand = "PasswordChangeRequired"
	DellDemand     Demand = "SWC1908" // issue 346 of Dell's iDRAC-Redfish-Scripting
)

// DemandOf returns the demand in a failure, "" if there is none.
func DemandOf(err error) Demand {
	for _, d := range []Demand{DellDemand, standardDemand} {
		if Mentions(err, "."+string(d)) { // an account has a property of the same name
			return d
		}
	}
	return ""
}

// DemandedAccount returns the path of the account that such a failure names, "" if it names none.
func DemandedAccount(err error) string {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.account
	}
	return ""
}
