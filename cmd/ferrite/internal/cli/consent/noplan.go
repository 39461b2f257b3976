// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/gate"
)

// flows are the acts that start a flow. Only a plan shows whether that stops the machine or erases its disks.
const flows = gate.Provisions | gate.Offers | gate.EndsInstance | gate.Examines

// acts returns what the order's verb declares. A deletion is left out, because its command always asks.
func (o Order) acts() gate.Acts {
	switch o.Verb {
	case "provision":
		return node.DeclaredActs(node.SetProvision{Verb: o.Target})
	case "power":
		return node.PowerState(o.Target).Acts()
	case "firmware", "baseline":
		return gate.TakesDown | gate.Flashes
	default:
		return gate.Reads
	}
}

func (o Order) declaresHarm() bool { return o.acts().Has(flows | gate.Cuts) }

// needsConsentWithoutPlan is needsConsent if every machine runs and is in use.
func (o Order) needsConsentWithoutPlan() bool {
	fewByName := len(o.Names) <= Handful && !o.Selected
	if o.Verb == "power" && fewByName {
		return false
	}
	return o.declaresHarm()
}

// askWithoutPlan says what is known of an order for which the conductor has made no plan, and asks.
func (o Order) askWithoutPlan(c *cobra.Command, why error) error {
	log := c.ErrOrStderr()
	warnOfNoPlan(c, why)
	writeLines(log, "", "These nodes may be in use: "+hostrange.Shorten(hostrange.Fold(o.Names), namesBytes))
	fmt.Fprintf(log, "The request would: %s.\n", o.acts())
	if o.acts().Has(flows) {
		fmt.Fprintln(log, "Such work may stop their systems and erase their disks.")
	}
	return cmdutil.Prompt(c, question(o.What, len(o.Names), &client.Plan{}))
}

func warnOfNoPlan(c *cobra.Command, why error) {
	ui.Warn(c.ErrOrStderr(), "What would be lost is not known: "+strings.TrimSuffix(ui.OneLine(why), ".")+".")
}

// stopsOrder reports whether the error of a plan would be that of the order too, so that there is nothing to ask.
func (o Order) stopsOrder(err error) bool {
	noAccess := client.Status(err) == http.StatusUnauthorized || client.CodeOf(err) == errcode.Unreachable
	return client.Status(err) == http.StatusConflict || noAccess && o.declaresHarm()
}
