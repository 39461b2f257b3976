// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"ferrite/node"
)

// patch makes an UpdateNode of "field: value" lines.
func (s *story) patch(t *testing.T, input string) node.UpdateNode {
	t.Helper()
	want := *s.n
	m := node.UpdateNode{Base: s.n.Outer, Want: &want}
	in := map[string]string{}
	for k, v := range want.Interfaces {
		in[k] = v
	}
	want.Interfaces = in
	f := map[string]any{}
	for _, line := range strings.Split(strings.TrimSpace(input), "\n") {
		k, v, _ := strings.Cut(line, ": ")
		if k == "remove" {
			m.Removed = append(m.Removed, v)
			k, v = v, "null"
		}
		m.Changed = append(m.Changed, k)
		if kind, ok := strings.CutSuffix(k, "_interface"); ok {
			if v == "null" {
				v = ""
			}
			in[kind] = v
			continue
		}
		field := reflect.ValueOf(&want).Elem().FieldByName(goName(k))
		if !field.IsValid() {
			t.Fatalf("no field %q", k)
		}
		field.SetZero()
		if v != "null" {
			f[goName(k)] = value(v)
		}
	}
	fill(t, f, &want)
	return m
}

// goName is the field of Node that a wire name stands for.
func goName(wire string) string {
	if wire == "owner" {
		return "PlacedOwner"
	}
	var b strings.Builder
	for _, w := range strings.Split(wire, "_") {
		if w == "uuid" {
			w = "UUID"
		}
		b.WriteString(strings.ToUpper(w[:1]) + w[1:])
	}
	return b.String()
}

// message makes a message of its name and fields.
func message(t *testing.T, name string, f map[string]any) node.Msg {
	t.Helper()
	for _, m := range []node.Msg{
		&node.CreateNode{Node: &node.Node{}}, &node.DeleteNode{}, &node.SetMaintenance{}, &node.SetPower{}, &node.SetProvision{}, &node.SetBootDevice{}, &node.InjectNMI{},
		&node.SetConsole{}, &node.SetTraits{}, &node.Release{}, &node.Activated{}, &node.GetBootDevice{},
		&node.AttachMedia{}, &node.DetachMedia{}, &node.SetIndicator{}, &node.SetBootMode{}, &node.SetSecureBoot{},
		&node.CallVendor{}, &node.Identify{}, &node.ProvePassword{}, &node.SetBMCPassword{}, &node.Lookup{}, &node.Heartbeat{}, &node.ContinueInspection{}, &node.BootProgress{}, &node.RunChildStep{}, &node.InstallerSign{},
		&node.ChangeVIF{}, &node.RepeatCleanUp{}, &node.RestoreLine{}, &node.KeepOff{}, &node.RestorePower{}, &node.RepeatOff{},
	} {
		if m.MsgName() != name {
			continue
		}
		if c, ok := m.(*node.CreateNode); ok {
			fill(t, f, c.Node)
			return *c
		}
		fill(t, f, m)
		return deref(m)
	}
	t.Fatalf("no message %q", name)
	return nil
}

// deref gives the message itself: Step switches over values.
func deref(m node.Msg) node.Msg { return reflect.ValueOf(m).Elem().Interface().(node.Msg) }

// fields reads "Name: value" lines; a value is JSON if it can be read so, else a text.
func fields(t *testing.T, input string) map[string]any {
	t.Helper()
	f := map[string]any{}
	for _, line := range strings.Split(strings.TrimSpace(input), "\n") {
		if line == "" {
			continue
		}
		k, v, ok := strings.Cut(line, ":")
		if !ok {
			t.Fatalf("line %q: wanted \"Name: value\"", line)
		}
		f[k] = value(strings.TrimSpace(v))
	}
	return f
}

func value(text string) any {
	var v any
	if json.Unmarshal([]byte(text), &v) == nil {
		return v
	}
	if d, err := time.ParseDuration(text); err == nil {
		return int64(d)
	}
	return text
}

// fill sets the fields of a struct.
func fill(t *testing.T, f map[string]any, to any) {
	t.Helper()
	b, err := json.Marshal(f)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(b, to); err != nil {
		t.Fatal(err)
	}
}

// refusal gives the refusal of an error.
func refusal(err error) *node.Error {
	var e *node.Error
	if errors.As(err, &e) {
		return e
	}
	return nil
}
