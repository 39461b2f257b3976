// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/rmcp"
)

// Answers to the packets of a call: completion codes, and
const (
	level   = 0x100 // with a code: to Set Session Privilege Level, which is otherwise accepted
	silence = 0x200 // none
)

// converse answers the packets of a call one by one, the last answer again and again, and returns its outcome and what was sent.
func converse(p *peer, c *Call, answers ...int) (outcome, string) {
	var sent []string
	for range 100 * time.Second / tick {
		for _, q := range p.took() {
			sent = append(sent, map[byte]string{rmcp.CmdSetPrivilege: "level", rmcp.CmdChassisControl: "control"}[q.cmd])
			x := answers[0]
			switch {
			case q.cmd == rmcp.CmdSetPrivilege && x&level == 0:
				x = 0
			case len(answers) > 1:
				answers = answers[1:]
			}
			if x != silence {
				p.deliver(p.answer(q, byte(x)))
			}
		}
		select {
		case o := <-c.done:
			return o, strings.Join(sent, " ")
		default:
			p.b.advance(tick) // a longer step could pass the deadline while a command waits for its answer
		}
	}
	p.b.t.Fatalf("the call never ended; sent: %s", sent)
	return outcome{}, ""
}

// A completion code is a permanent refusal, a temporary one, or ambiguous. After an unanswered packet the outcome stays unknown
// regardless of later responses. Power commands with an unknown outcome are not resent: their caller checks the machine first.
func TestWhatCompletionCodesSay(t *testing.T) {
	for _, x := range []struct {
		act                  bmc.Action
		answers              []int
		unknown, later, auth bool
		sent, err            string // "" = accepted
	}{
		{act: bmc.Off, answers: []int{0}, sent: "level control"},
		{act: bmc.Off, answers: []int{0xd5}, later: true, sent: "level control", err: "0xd5"},
		{act: bmc.Off, answers: []int{0xd6}, later: true, sent: "level control", err: "0xd6"},
		{act: bmc.Off, answers: []int{silence, 0xd5}, unknown: true, later: true, sent: "level control control", err: "0xd5"},
		{act: bmc.On, answers: []int{0xce}, unknown: true, later: true, sent: "level control", err: "0xce"},
		{act: bmc.On, answers: []int{0xc3}, unknown: true, later: true, sent: "level control", err: "0xc3"},
		{act: bmc.On, answers: []int{0xff}, unknown: true, later: true, sent: "level control", err: "0xff"},
		{act: bmc.On, answers: []int{0xc0, 0xc0, 0}, sent: "level control control control"},
		{act: bmc.On, answers: []int{0xd4}, auth: true, sent: "level control", err: "insufficient privilege"},
		{act: bmc.On, answers: []int{0xcc}, sent: "level control", err: "0xcc"},
		{act: bmc.Reset, answers: []int{0xd5}, later: true, sent: "level control", err: "0xd5"},
		{act: bmc.Reset, answers: []int{0xc3}, unknown: true, later: true, sent: "level control", err: "0xc3"},
		{act: bmc.Reset, answers: []int{0xce}, unknown: true, later: true, sent: "level control", err: "0xce"},
		{act: bmc.NMI, answers: []int{0xce}, unknown: true, later: true, sent: "level control", err: "0xce"},
		// A session that does not get its privilege level yet.
		{act: bmc.Off, answers: []int{level | 0xc0, level | 0xc0, level, 0}, sent: "level level level control"},
		{act: bmc.Reset, answers: []int{level | 0xc0, level, 0}, sent: "level level control"},
		{act: bmc.Off, answers: []int{level | 0xff, level, 0}, sent: "level level control"},
		{act: bmc.Off, answers: []int{level | 0x81, level, 0}, sent: "level level control"}, // a lower level is enough
		{act: bmc.Off, answers: []int{level | 0xcc}, sent: "level", err: "Set Session Privilege Level to 4: completion code 0xcc"},
	} {
		t.Run(fmt.Sprintf("%s %#x", x.act, x.answers), func(t *testing.T) {
			p := onTable(t, nil).peer(1)
			o, sent := converse(p, p.mutate(x.act, bmctest.Permit{}), x.answers...)
			if (o.err == nil) != (x.err == "") || o.err != nil && !strings.Contains(o.err.Error(), x.err) {
				t.Errorf("ended with %v: wanted %q", o.err, x.err)
			}
			if o.unknown != x.unknown || passes(o.err) != x.later || o.auth != x.auth || sent != x.sent {
				t.Errorf("unknown %v, later %v, auth %v, sent %q: wanted %v, %v, %v and %q", o.unknown, passes(o.err), o.auth, sent, x.unknown, x.later, x.auth, x.sent)
			}
		})
	}
}

// A BMC that is busy until the deadline has done nothing, and the error says that it was busy.
func TestBusyToTheEnd(t *testing.T) {
	for _, x := range []struct {
		answers []int
		unknown bool
	}{{[]int{0xc0}, false}, {[]int{level | 0xc0}, false}, {[]int{silence, 0xc0}, true}} {
		p := onTable(t, func(c *Config) { c.BusyDelay = 4 * time.Second }).peer(1)
		c := p.mutate(bmc.Off, bmctest.Permit{})
		c.until = p.b.sh.now + int64(10*time.Second)
		o, sent := converse(p, c, x.answers...)
		if err := c.late(o.err); o.unknown != x.unknown || !passes(err) || !strings.Contains(err.Error(), "node busy") || !strings.Contains(sent, " ") {
			t.Errorf("%#x: %v, unknown %v after %s", x.answers, err, o.unknown, sent)
		}
	}
}
