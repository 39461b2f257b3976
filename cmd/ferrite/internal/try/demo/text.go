// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

// try is one command to type, and what it shows.
type try struct{ command, why string }

// introduce prints where everything is and what to do with it.
func (d *demo) introduce(took time.Duration) {
	on := 0
	from, written, to := d.o.agents()
	for i := range d.o.bmcs {
		if demoOn(i) && !d.o.byAgent(i) {
			on++
		}
	}
	first, last := d.fleet.Addr(d.o.bmcs), d.fleet.Addr(d.o.bmcs+demoSpare-1)
	d.say("")
	d.say("%s after %.1f s: %d machines are available, %d of them on.", d.colour.Paint(ui.Bold, "Ready"), took.Seconds(), d.o.bmcs-(written-from), on)
	if d.o.bmcs > inspected {
		d.say("The first %d machines were inspected; the others have only what their BMCs report.", inspected)
	}
	if from < to {
		d.say("An agent has cleaned %s, and installed %s from %s.", nodesOf(from, to), nodesOf(from, written), demoImage)
	}
	d.say("%d more BMCs wait for you to enroll: %s to %s, port %d, user admin, password password.", demoSpare, first.Addr(), last.Addr(), first.Port())
	d.say("A delivered rack of %d waits too, with %s and %s in %s.", demoDelivered, deliverySheet, deliveryLeases, d.delivered(""))
	d.say("")
	rows := [][2]string{{"API", d.apiURL()}, {"NATS", d.natsURL()}, {"BMCs' control", "http://" + d.fleet.ControlAddr()}, {"metrics", d.apiURL() + "/metrics"}, {"images", d.site.url + "/images/" + demoImage}}
	if d.cluster != nil {
		rows = append(d.cluster.addresses(), rows[2], rows[4])
	}
	for _, row := range append([][2]string{{"dashboard", d.apiURL() + "/ui/"}}, rows...) {
		d.say("  %-15s %s", row[0], d.colour.Paint(ui.Cyan, row[1]))
	}
	d.say("")
	d.say("Settings that the demo has chosen:")
	force := "a machine whose power changed outside Ferrite keeps its new state"
	if d.o.force {
		force = "a machine whose power changed outside Ferrite is switched back, as in Ironic"
	}
	for _, row := range [][2]string{
		{fmt.Sprintf("force_power_state_during_sync=%t", d.o.force), force},
		{"sync_power_state_interval=" + d.o.sync.String(), "every machine's power is read this often"},
		{"notification_level=info", "every change is published on NATS"},
	} {
		d.say("  %-38s %s", row[0], d.colour.Paint(ui.Dim, row[1]))
	}
	d.say("")
	d.say("Try, in another terminal:")
	for _, t := range slices.Concat(d.installs(), d.hardware(), d.baselines(), d.deliveries(), d.tries(), d.consoles()) {
		d.say("  %s", d.colour.Paint(ui.Dim, "# "+t.why))
		d.say("  %s", t.command)
	}
	d.say("")
	if d.cluster != nil {
		d.cluster.introduce()
	}
	d.say("Ctrl-C ends all of it.")
}

// installs is the command that installs the machines that were only cleaned, or else the first machine.
func (d *demo) installs() []try {
	_, from, to := d.o.agents()
	if from == to {
		from, to = 0, 1
	}
	return []try{{d.nodeCommand("deploy '%s' --image %s --wait", nodesOf(from, to), imageName), "install any available machines, and see the steps"}}
}

// hardware are the commands that show the machines' hardware and update an old BIOS.
func (d *demo) hardware() []try {
	all := []try{{d.nodeCommand("inventory %s", demoName(0)) + "\n  " + d.nodeCommand("firmware"), "see one machine's hardware, and the firmware of all"}}
	all = append(all, try{d.nodeCommand("problems"), "see which machines are broken, and why"})
	if d.o.bmcs < staleTo {
		return all
	}
	return append(all, try{
		d.nodeCommand("firmware update '%s' --component bios --url %s", nodesOf(staleFrom, staleTo), d.site.image(biosFile)),
		"update the machines that have an old BIOS",
	})
}

// nodeCommand is a line of "ferrite node" that reaches this demo.
func (d *demo) nodeCommand(format string, args ...any) string {
	return self() + " node " + fmt.Sprintf(format, args...) + d.apiFlag()
}

// apiFlag points a command at the demo.
func (d *demo) apiFlag() string {
	return flagUnless("--api", d.apiURL(), cmdutil.DefaultAPI)
}

// consoles is the command that opens a serial console.
func (d *demo) consoles() []try {
	return []try{{
		self() + " console " + demoName(0) + d.apiFlag(),
		"open a serial console: type help, and &. to leave",
	}}
}

// tries are five commands for the real CLI, or for curl where it is missing.
func (d *demo) tries() []try {
	off, on := demoName(1%d.o.bmcs), demoName(0) // the second machine is off at first, the first one on
	pull := try{
		fmt.Sprintf(`curl -s -o /dev/null -X PUT http://%s/bmcs/0 -d '{"power":"off"}'`, d.fleet.ControlAddr()),
		"pull the plug of " + on + " without telling the conductor",
	}
	tail := try{
		self() + " notifications tail" + flagUnless("--nats-url", d.natsURL(), "nats://127.0.0.1:4222"),
		"watch the notifications (in a terminal of its own)",
	}
	found := "see the corrected power state, within " + d.o.sync.String()
	if d.cluster != nil {
		tail.why = "watch the notifications, of all conductors (in a terminal of its own)"
	}
	if cli := findCLI(); cli != "" {
		return []try{
			tail,
			{"export OS_AUTH_TYPE=none OS_ENDPOINT=" + d.apiURL() + "\n  " + cli + " node list", "all machines, with Ironic's own client"},
			{cli + " node power on " + off, "switch one on"},
			pull,
			{cli + " node show " + on + " --fields name power_state last_error updated_at", found},
		}
	}
	curl := "curl -s -H 'X-OpenStack-Ironic-API-Version: 1.89' "
	base := d.apiURL() + "/v1/nodes"
	return []try{
		tail,
		{curl + "'" + base + "?fields=name,power_state,provision_state&limit=5'", "some machines (the baremetal CLI is missing: apt-get install python3-ironicclient)"},
		{curl + "-X PUT -H 'Content-Type: application/json' -d '{\"target\":\"power on\"}' " + base + "/" + off + "/states/power", "switch one on"},
		pull,
		{curl + "'" + base + "/" + on + "?fields=name,power_state,last_error,updated_at'", found},
	}
}

// findCLI is the baremetal CLI as one would type it; "" = there is none.
func findCLI() string {
	if _, err := exec.LookPath("baremetal"); err == nil {
		return "baremetal"
	}
	const debian = "/usr/bin/baremetal"
	if _, err := os.Stat(debian); err == nil {
		return debian
	}
	return ""
}

// self returns this binary's name as the user typed it.
func self() string {
	if strings.Contains(os.Args[0], "/") {
		return os.Args[0]
	}
	return "ferrite"
}

// flagUnless is a flag to add when a value is not the default.
func flagUnless(flag, value, normal string) string {
	if value == normal {
		return ""
	}
	return " " + flag + " " + value
}
