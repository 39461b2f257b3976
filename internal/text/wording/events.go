// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wording

import (
	"cmp"
	"regexp"
	"strings"
)

// Event returns the words for the text of a timeline's event of the given kind.
func Event(kind, text string) string {
	switch kind {
	case "request":
		return request(text)
	case "operation":
		return operationEvent(text)
	case "takeover":
		if name, found := strings.CutPrefix(text, "during "); found {
			return "during the " + Operation(name)
		}
	}
	return Phases(text)
}

// requests are tried in order on a request, which is written as in its audit line.
var requests = []struct {
	text  *regexp.Regexp
	words string
}{
	{whole(`CreateNode`), "enroll"},
	{whole(`continue inspection`), "the agent sends its inventory"},
	{whole(`refresh hardware`), "read the hardware again"},
	{whole(`provision target=manage`), "make it manageable"},
	{whole(`provision target=provide`), "make it available"},
	{whole(`provision target=active`), "deploy"},
	{whole(`provision target=deleted`), "undeploy"},
	{whole(`power target=rebooting`), "reboot"},
	{whole(`power target=soft power off`), "shut down"},
	{whole(`power target=soft rebooting`), "shut down and start again"},
	{whole(`(?:provision|power) target=(.+)`), "$1"},
	{whole(`maintenance on=true`), "set maintenance"},
	{whole(`maintenance on=false`), "end maintenance"},
	{whole(`update fields=(.+)`), "change $1"},
	{whole(`update fields=`), "change the node"},
	{whole(`boot device device=(.+) persistent=true`), "always boot from $1"},
	{whole(`boot device device=(.+) persistent=false`), "boot from $1 next time"},
	{whole(`bmc_reset cold=true .*`), "restart the BMC (cold)"},
	{whole(`bmc_reset .*`), "restart the BMC (warm)"},
	{whole(`send_raw .*`), "send a raw IPMI request"},
	{whole(`identify for=0s`), "switch the identify light off"},
	{whole(`identify for=.*`), "switch the identify light on"},
	{whole(`set bmc password`), "change the BMC's password"},
	{whole(`clear events`), "clear the BMC's event log"},
	{whole(`set indicator state=(.+)`), "set an indicator to $1"},
	{whole(`attach virtual media device=(.+)`), "attach virtual media as $1"},
}

func whole(pattern string) *regexp.Regexp { return regexp.MustCompile("^" + pattern + "$") }

// Most requests have only the name of their message, like SetBootMode or AttachVIF.
var (
	messageName = whole(`(?:[A-Z][a-z]*)+`)
	nameWord    = regexp.MustCompile(`[A-Z][a-z]+|[A-Z]+`)
)

func request(text string) string {
	for _, r := range requests {
		if r.text.MatchString(text) {
			return r.text.ReplaceAllString(text, r.words)
		}
	}
	if !messageName.MatchString(text) {
		return text
	}
	words := nameWord.FindAllString(text, -1)
	for i, word := range words {
		if word != strings.ToUpper(word) {
			words[i] = strings.ToLower(word)
		}
	}
	return strings.Join(words, " ")
}

// operations holds the noun for each operation, by its power target or else its verb.
var operations = map[string]string{
	"power on":             "power-on",
	"power off":            "power-off",
	"rebooting":            "reboot",
	"soft power off":       "shutdown",
	"soft rebooting":       "soft reboot",
	"set power":            "change of power",
	"verify":               "verification",
	"finish verifying":     "verification",
	"inspect":              "inspection",
	"clean":                "cleaning",
	"deploy":               "deployment",
	"rebuild":              "rebuild",
	"tear down":            "teardown",
	"adopt":                "adoption",
	"rescue":               "rescue",
	"unrescue":             "return from the rescue",
	"service":              "servicing",
	"run steps":            "extra steps",
	"console":              "console change",
	"release":              "forced release",
	"set boot device":      "change of the boot device",
	"set boot mode":        "change of the boot mode",
	"set secure boot":      "change of secure boot",
	"set indicator":        "change of an indicator",
	"identify":             "change of the identify light",
	"inject nmi":           "NMI",
	"clear_events":         "clearing of the event log",
	"bmc_reset":            "restart of the BMC",
	"set bmc password":     "change of the BMC's password",
	"send_raw":             "raw IPMI request",
	"vendor passthru":      "vendor call",
	"attach virtual media": "attachment of virtual media",
	"detach virtual media": "removal of virtual media",
	"attach vif":           "attachment of a network port",
	"detach vif":           "removal of a network port",
	"renew boot options":   "renewal of the DHCP options",
	"update vif":           "update of a network port",
}

// Operation returns the noun for an operation, which is given by its power target or else its verb.
func Operation(name string) string {
	const bySync = " by the power sync"
	if own, found := strings.CutSuffix(name, bySync); found {
		return Operation(own) + bySync
	}
	return cmp.Or(operations[name], name)
}

// progress is the form of an operation's events, like "clean started, step boot the agent", "rebooting, phase on" and "deploy ended".
var progress = whole(`([\w ]+?)( started| ended| failed)?(?:, (step|phase) (.+))?`)

func operationEvent(text string) string {
	m := progress.FindStringSubmatch(text)
	if m == nil || m[2]+m[3] == "" { // the error of a step
		return Phases(text)
	}
	name, change, stage, id := m[1], m[2], m[3], m[4]
	firstPhase := stage == "phase" && change != "" && name != "console" // only a console's says more than the operation's name
	switch {
	case stage == "" || firstPhase:
		return Operation(name) + change
	case stage == "step":
		return Operation(name) + change + ": " + Step(id)
	default:
		return Operation(name) + change + ": " + Phase(id)
	}
}

// StepOf returns the words for the step that a timeline's event announces, or "" if it announces none.
func StepOf(kind, text string) string {
	if m := progress.FindStringSubmatch(text); kind == "operation" && m != nil && m[3] == "step" {
		return Step(m[4])
	}
	return ""
}
