// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notifications

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/notify"
)

// New returns the command "ferrite notifications".
func New(env *cmdutil.Env) *cobra.Command {
	return cmdutil.Group("notifications", "Follow and replay notifications",
		"Ironic's versioned notifications, as a conductor publishes them on NATS.",
		"  ferrite notifications tail\n  ferrite notifications replay --from oldest", newTail(env), newReplay(env))
}

// statusColours are by the last word of an event type.
var statusColours = map[string]string{"start": ui.Cyan, "end": ui.Green, "success": ui.Green, "error": ui.Red, "down": ui.Red, "late": ui.Yellow, "up": ui.Green}

// eventLine formats a notification for display: time, subject, event and change.
func eventLine(h notify.Heard, colour ui.Palette) string {
	about := cmp.Or(ui.StringField(h.Data, "name"), ui.StringField(h.Data, "node_name"), ui.StringField(h.Data, "uuid"), ui.StringField(h.Data, "subnet"))
	event := strings.TrimPrefix(strings.TrimPrefix(h.Event, "baremetal."), "ferrite.")
	status := event[strings.LastIndex(event, ".")+1:]
	line := fmt.Sprintf("%s  %-12s %s", colour.Paint(ui.Dim, h.At.Local().Format("15:04:05.000")), ui.Plain(about),
		colour.Paint(statusColours[status], fmt.Sprintf("%-34s", ui.Plain(event))))
	return strings.TrimRight(line+" "+ui.Plain(eventDetail(event, status, h.Data)), " ")
}

// eventDetails say what an event is about, by the action in its type.
var eventDetails = map[string]func(d map[string]any) string{
	"power_set":             func(d map[string]any) string { return "to " + ui.StringField(d, "to_power") },
	"power_state_corrected": func(d map[string]any) string { return change(d, "from_power", "power_state") },
	"provision_set": func(d map[string]any) string {
		return change(d, "previous_provision_state", "provision_state") + " by " + ui.StringField(d, "event")
	},
	"maintenance_set": func(d map[string]any) string {
		if d["maintenance"] != true {
			return "off"
		}
		return strings.TrimRight("on: "+ui.StringField(d, "maintenance_reason"), ": ")
	},
	"create":  func(d map[string]any) string { return ui.StringField(d, "driver") + ui.StringField(d, "address") },
	"end":     func(d map[string]any) string { return ui.StringField(d, "verb") + ": " + ui.StringField(d, "state") },
	"erasure": func(d map[string]any) string { return ui.StringField(d, "result") },
	"down":    subnetDetail,
	"late":    subnetDetail,
	"up":      subnetDetail,
}

// subnetDetail describes a rack that fails as a whole.
func subnetDetail(d map[string]any) string {
	return fmt.Sprintf("%v of %v BMCs fail: %s", d["failing"], d["nodes"], ui.StringField(d, "text"))
}

func eventDetail(event, status string, d map[string]any) string {
	parts := strings.Split(event, ".")
	text := ""
	if f := eventDetails[parts[min(1, len(parts)-1)]]; f != nil {
		text = f(d)
	}
	if reason := ui.StringField(d, "last_error"); reason != "" && status == "error" {
		text += ": " + reason
	}
	return text
}

func change(d map[string]any, from, to string) string {
	return cmp.Or(ui.StringField(d, from), "unknown") + " -> " + cmp.Or(ui.StringField(d, to), "unknown")
}
