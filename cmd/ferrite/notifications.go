// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/notify"
)

func newNotifications() *cobra.Command {
	return group("notifications", "Follow and replay notifications",
		"Ironic's versioned notifications, as a conductor publishes them on NATS.",
		"  ferrite notifications tail\n  ferrite notifications replay --from oldest", newNotificationsTail(), newNotificationsReplay())
}

// statusColours are by the last word of an event type.
var statusColours = map[string]string{"start": cyan, "end": green, "success": green, "error": red, "down": red, "late": yellow, "up": green}

// eventLine formats a notification for display: time, subject, event and change.
func eventLine(h notify.Heard, colour palette) string {
	about := cmp.Or(word(h.Data, "name"), word(h.Data, "uuid"), word(h.Data, "subnet"))
	event := strings.TrimPrefix(strings.TrimPrefix(h.Event, "baremetal."), "ferrite.")
	status := event[strings.LastIndex(event, ".")+1:]
	line := fmt.Sprintf("%s  %-12s %s", colour.paint(dim, h.At.Local().Format("15:04:05.000")), plain(about),
		colour.paint(statusColours[status], fmt.Sprintf("%-34s", plain(event))))
	return strings.TrimRight(line+" "+plain(eventDetail(event, status, h.Data)), " ")
}

// eventDetails say what an event is about, by the action in its type.
var eventDetails = map[string]func(d map[string]any) string{
	"power_set":             func(d map[string]any) string { return "to " + word(d, "to_power") },
	"power_state_corrected": func(d map[string]any) string { return change(d, "from_power", "power_state") },
	"provision_set": func(d map[string]any) string {
		return change(d, "previous_provision_state", "provision_state") + " by " + word(d, "event")
	},
	"maintenance_set": func(d map[string]any) string {
		if d["maintenance"] != true {
			return "off"
		}
		return strings.TrimRight("on: "+word(d, "maintenance_reason"), ": ")
	},
	"create": func(d map[string]any) string { return word(d, "driver") + word(d, "address") },
	"down":   subnetDetail,
	"late":   subnetDetail,
	"up":     subnetDetail,
}

// subnetDetail describes a rack that fails as a whole.
func subnetDetail(d map[string]any) string {
	return fmt.Sprintf("%v of %v BMCs fail: %s", d["failing"], d["nodes"], word(d, "text"))
}

func eventDetail(event, status string, d map[string]any) string {
	parts := strings.Split(event, ".")
	text := ""
	if f := eventDetails[parts[min(1, len(parts)-1)]]; f != nil {
		text = f(d)
	}
	if reason := word(d, "last_error"); reason != "" && status == "error" {
		text += ": " + reason
	}
	return text
}

func change(d map[string]any, from, to string) string {
	return cmp.Or(word(d, from), "unknown") + " -> " + cmp.Or(word(d, to), "unknown")
}

// word is a payload's string, "" for null and anything else.
func word(d map[string]any, key string) string {
	s, _ := d[key].(string)
	return s
}
