// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"

	"ferrite/node"
)

// print formats a decision for a story: the refusal, what changed, the operation, effects, notices and history.
func (s *story) print(d node.Decision, err error) string {
	var b strings.Builder
	if err != nil {
		fmt.Fprintf(&b, "refused, %s: %s\n", refusal(err).Kind, refusal(err).Text)
	}
	if d.Delete {
		b.WriteString("deleted\n")
	}
	if d.Node != nil && !d.Delete {
		b.WriteString(changes(s.n, d.Node))
		b.WriteString(intentChange(s.n, d.Node))
	}
	for _, e := range d.Effects {
		b.WriteString("effect: " + effect(e) + "\n")
	}
	for _, x := range d.Notices {
		b.WriteString("notice: " + noticeLine(x) + "\n")
	}
	for _, h := range d.History {
		fmt.Fprintf(&b, "history: %s %s %q\n", h.Severity, h.EventType, h.Event)
	}
	if e, ok := d.Reply.(*node.Error); ok {
		fmt.Fprintf(&b, "reply: %s: %s\n", e.Kind, e.Text)
	}
	if n, ok := d.Reply.(*node.Node); ok {
		fmt.Fprintf(&b, "reply: the node as written (%v)\n", n == d.Node)
	}
	if d.Evidence != "" {
		b.WriteString("evidence for doubt: " + d.Evidence + "\n")
	}
	if d.Wait {
		b.WriteString("the requester waits for the outcome\n")
	}
	if b.Len() == 0 {
		return "nothing\n"
	}
	return b.String()
}

// quiet are fields that change with every message and are printed in a better way, or not at all.
var quiet = map[string]bool{
	"Rev": true, "Created": true, "Intent": true, "Paused": true, "UpdatedAt": true, "CreatedAt": true, "UUID": true,
	"Marks":       true,                                           // it only adds times to other fields
	"StoredHolds": true,                                           // the fields of the maintenance follow from it
	"ErrorNote":   true, "ErrorCause": true, "GuardWarning": true, // they only repeat LastError
}

// changes lists the fields that differ, old -> new.
func changes(old, n *node.Node) string {
	if old == nil {
		old = &node.Node{}
	}
	var b strings.Builder
	x, y := asShown(old), asShown(n)
	for i := range x.NumField() {
		name := x.Type().Field(i).Name
		p, q := shown(x.Field(i).Interface()), shown(y.Field(i).Interface())
		if quiet[name] || p == q {
			continue
		}
		fmt.Fprintf(&b, "%s: %s -> %s\n", name, p, q)
	}
	if p, q := stopsOf(old), stopsOf(n); p != q {
		fmt.Fprintf(&b, "stops: %s -> %s\n", p, q)
	}
	if b.Len() == 0 {
		return "written without a visible change\n"
	}
	return b.String()
}

func stopsOf(n *node.Node) string {
	var all []string
	for _, h := range n.Stops() {
		all = append(all, fmt.Sprintf("%s by %s at %s", h.Reason, h.Author, shown(h.Since)))
	}
	return fmt.Sprintf("%q", all)
}

func shownField(n *node.Node, name string) string {
	return shown(asShown(n).FieldByName(name).Interface())
}

// asShown returns a node with driver_internal_info as clients see it.
func asShown(n *node.Node) reflect.Value {
	n = n.Clone()
	n.FieldsToKeys()
	return reflect.ValueOf(*n)
}

// shown formats a value of a node's field.
func shown(v any) string {
	switch v := v.(type) {
	case time.Time:
		if v.IsZero() {
			return "-"
		}
		return v.Format("15:04")
	case *node.KnownMachine:
		if v != nil && v.Other != nil { // last_error and the history show the texts
			short, other := *v, *v.Other
			short.Other, other.Note, other.Brief, other.Fix = &other, "", "", ""
			b, _ := json.Marshal(short)
			return strings.Replace(string(b), `,"Note":"","Brief":""`, "", 1)
		}
	case node.Owner:
		return fmt.Sprintf("%s/%d epoch %d", v.Name, v.Incarnation, v.Epoch)
	case map[string]any:
		if len(v) == 0 {
			return "{}"
		}
	}
	b, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(b)
}

func intentChange(old, n *node.Node) string {
	switch {
	case n.Paused != nil && (old.Paused == nil || old.Paused.Count != n.Paused.Count || !old.Paused.Till.Equal(n.Paused.Till)):
		p := n.Paused
		text := fmt.Sprintf("paused: %s %q phase %q waits for %s", p.ID, p.Verb, p.Phase, p.Waits)
		if !p.Till.IsZero() {
			text += " until " + p.Till.Format("15:04")
		}
		return text + "\n"
	case n.Intent == nil && (old == nil || old.Intent == nil):
		return ""
	case n.Intent == nil:
		return "intent: closed\n"
	}
	i := n.Intent
	text := fmt.Sprintf("intent: %s %q phase %q class %s of %s/%d", i.ID, i.Verb, i.Phase, i.Class, i.Owner.Name, i.Owner.Incarnation)
	if i.Sync {
		text += " by power sync"
	}
	if n.Reservation() == "" {
		text += " NOT RESERVED"
	}
	return text + "\n"
}

func effect(e node.Effect) string {
	text := fmt.Sprintf("%s, phase %q", e.Kind, e.Phase)
	switch e.Kind {
	case node.DrivePower:
		text += fmt.Sprintf(", act %q until %q within %s", e.Act, e.Want, e.Timeout)
		if e.Read {
			text += ", read first"
		}
		if e.Outlast > 0 {
			text += fmt.Sprintf(", outlasting its opposite for %s", e.Outlast)
		}
		if e.Pressed > 0 {
			text += fmt.Sprintf(", the last %s only until it is off", e.Pressed)
		}
		if e.Grace > 0 {
			text += fmt.Sprintf(", by itself within %s", e.Grace)
		}
		if e.AskFor > 0 {
			text += fmt.Sprintf(", after %s for a shutdown", e.AskFor)
		}
		if e.Pause > 0 {
			text += fmt.Sprintf(", pause %s", e.Pause)
		}
	case node.RunStep:
		text += fmt.Sprintf(", %s.%s", e.Step.Interface, e.Step.Step)
	case node.FollowStep:
		text += fmt.Sprintf(", %s.%s as %q", e.Step.Interface, e.Step.Step, e.Task)
	case node.SetBoot:
		text += fmt.Sprintf(", %s persistent=%v", e.Device, e.Persist)
	case node.InsertMedia, node.SwitchIndicator:
		text += fmt.Sprintf(", %s %s%s", e.Device, e.URL, e.Mode)
	case node.EjectMedia:
		text += fmt.Sprintf(", %v", e.Devices)
	case node.SwitchBootMode:
		text += ", " + e.Mode
	case node.SwitchSecureBoot:
		text += fmt.Sprintf(", %v", e.On)
	case node.TryPassword, node.SendPassword:
		text += fmt.Sprintf(", %q", e.Step.Args["password"])
	case node.Verify, node.SendNMI, node.HoldOff, node.ResetBMC, node.SendRaw, node.Light, node.ClearLog, node.None:
	}
	if e.Class != node.Repeat {
		text += ", " + string(e.Class)
	}
	if e.Hold > 0 {
		text += fmt.Sprintf(", hold %s", e.Hold)
	}
	if e.EndsEarly {
		text += " or until the target is seen"
	}
	return text
}

// noticeLine formats a notification with the fields that its subscribers look at.
func noticeLine(x node.Notice) string {
	text := fmt.Sprintf("%s.%s.%s", x.Object, x.Action, x.Status)
	n := x.Node
	switch x.Action {
	case "power_set":
		text += fmt.Sprintf(" to=%q power=%q target=%q error=%q", x.ToPower, n.PowerState, n.TargetPowerState, n.LastError)
	case "power_state_corrected":
		text += fmt.Sprintf(" from=%q power=%q maintenance=%v", x.FromPower, n.PowerState, n.Maintenance)
	case "provision_set":
		text += fmt.Sprintf(" %s: %q(%q) -> %q(%q) error=%q", x.Event, x.PrevState, x.PrevTarget, n.ProvisionState, n.TargetProvisionState, n.LastError)
	case "maintenance_set":
		text += fmt.Sprintf(" maintenance=%v reason=%q", n.Maintenance, n.MaintenanceReason)
	case "console_set", "console_restore", "console_stop":
		text += fmt.Sprintf(" enabled=%v", n.ConsoleEnabled)
	}
	if n.Reservation() != "" {
		text += " by " + n.Reservation()
	}
	if x.API {
		text += " (api)"
	}
	return text
}

// brief formats a decision in one line, for tables over all states.
func brief(d node.Decision, err error) string {
	if err != nil {
		return "refused, " + string(refusal(err).Kind)
	}
	switch {
	case d.Delete:
		return "deleted"
	case d.Node == nil:
		return "nothing"
	}
	text := string(d.Node.ProvisionState)
	if t := d.Node.TargetProvisionState; t != "" {
		text += " (" + string(t) + ")"
	}
	for _, x := range d.Notices {
		text += fmt.Sprintf(", %s.%s", x.Action, x.Status)
	}
	if d.Node.Intent == nil {
		return text
	}
	return text + ", " + d.Node.Intent.Verb
}
