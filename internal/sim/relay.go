// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"net/netip"
	"slices"
	"time"
)

// Send Message (IPMI 22.7) with tracking (IPMI 6.13.4).
const (
	sendMessage   = 0x34
	trackRequest  = 0x40
	ccArbitration = 0x81
	ccBusError    = 0x82
	ccNAK         = 0x83
	busMessage    = 32 // the longest message on a bus, in bytes
)

// isSendMessage reports whether a message is a well-formed Send Message request.
func isSendMessage(m []byte) bool { return wellFormed(m) && m[1]>>2 == app && m[5] == sendMessage }

func wellFormed(m []byte) bool { return len(m) >= 7 && sum(m[:3]) == 0 && sum(m[3:]) == 0 }

// response is the response to the request m, sent under the address from.
func response(m []byte, from, cc byte, data []byte) []byte {
	r := append([]byte{m[3], m[1]&0xfc | 4 | m[4]&3, 0, from, m[4]&0xfc | m[1]&3, m[5], cc}, data...)
	r[2] = -sum(r[:2])
	return append(r, -sum(r[3:]))
}

// relay is one request on its way through a chassis controller.
type relay struct {
	controller *BMC
	session    *session
	sends      [][]byte // the Send Message requests that were read, the outermost first
	blade      *BMC
	request    []byte // for the blade
	form       BridgeFault
}

// relay passes a Send Message request on. All its replies travel by push. The controller is locked.
func (b *BMC) relay(s *session, from netip.AddrPort, m []byte) {
	r := &relay{controller: b, session: s}
	cc := r.follow(slices.Clone(m))
	var answer []byte
	var after time.Duration
	if cc == ok {
		cc, answer, after = r.deliver(from)
	}
	b.log(Command{Time: time.Now(), Source: from, Session: s.id, NetFn: app, Cmd: sendMessage, Name: "send message", Data: slices.Clone(m[6 : len(m)-1]), Completion: cc})
	last := len(r.sends) - 1
	switch {
	case cc != ok:
		r.send(0, r.accepted(last)...)
		r.send(0, r.wrap(last, response(r.sends[last], r.sends[last][0], cc, nil)))
	case r.form == BridgeEmbedded:
		if answer != nil {
			r.send(after, r.wrap(len(r.sends), answer))
		}
	case answer == nil:
		r.send(0, r.accepted(len(r.sends))...)
	case r.form == BridgeOvertaking:
		r.send(after, append([][]byte{r.pass(answer)}, r.accepted(len(r.sends))...)...)
	default:
		r.send(0, r.accepted(len(r.sends))...)
		if r.send(after, r.pass(answer)); r.form == BridgeRepeated {
			r.send(after+lateAfter, r.pass(answer))
		}
	}
}

// follow reads the nested requests up to the one for the blade, and returns the code of the last Send Message.
func (r *relay) follow(m []byte) byte {
	f := r.controller.f
	for i, first := range f.path(0) {
		r.sends = append(r.sends, m)
		if i > 0 && !isSendMessage(m) {
			return ccInvalid // a transit controller knows no other command
		}
		data := m[6 : len(m)-1]
		if len(data) == 0 || !wellFormed(data[1:]) {
			return ccLength
		}
		if data[0] != trackRequest|first.channel {
			return ccField
		}
		if m = data[1:]; i == 0 {
			r.blade = r.controller.slot(m[0])
		}
		if r.blade == nil || m[0] != f.path(r.blade.index)[i].address {
			return ccNAK
		}
	}
	r.request = m
	return ok
}

// deliver has the blade execute the request. It returns the code of Send Message, and the blade's answer with its delay; nil = none.
// The controller numbers the messages on its bus by itself, so a blade cannot recognize a request that was sent again.
func (r *relay) deliver(from netip.AddrPort) (cc byte, answer []byte, after time.Duration) {
	b, m := r.blade, r.request
	b.mu.Lock()
	defer b.mu.Unlock()
	b.relayed++
	r.form = b.bridgeFault
	switch odd := b.relayed%2 == 1; {
	case r.form == BridgeAbsent:
		return ccNAK, nil, 0
	case r.form == BridgeBusy && odd:
		return b.any(ccBusy, ccArbitration), nil, 0
	case b.dead || b.isAway():
		return ok, nil, 0
	}
	if after = b.delay(); b.fault == Slow {
		after += slowLeast + time.Duration(b.f.rnd.Int63n(int64(slowSpread)))
	}
	if m[1]>>2 == app && m[5] > 0x37 { // sessions and consoles belong to the network
		return ok, response(m, m[0], ccInvalid, nil), after
	}
	answer = make([]byte, 8+maxReplyData)
	answer = answer[:b.message(&session{id: r.session.id, priv: r.session.priv}, from, m, answer)]
	switch {
	case r.form == BridgeTimeout:
		return b.any(ccBusError, ccTimeout), nil, 0
	case len(answer) == 0, r.form == BridgeLossy && b.relayed%2 == 1:
		return ok, nil, 0
	case len(answer) > busMessage:
		answer = response(m, m[0], ccTooMany, nil)
	}
	return ok, answer, after
}

// accepted returns the replies by which the first n controllers on the way say that they have passed the request on.
func (r *relay) accepted(n int) (replies [][]byte) {
	switch r.form {
	case BridgeEmbedded:
		return nil
	case BridgeWrapped: // a transit controller's only reply is the one with the answer
		n = min(n, 1)
	default:
	}
	for _, m := range r.sends[:n] {
		replies = append(replies, response(m, m[0], ok, nil))
	}
	return replies
}

// wrap puts a reply into the replies to the first n Send Message requests, if the controller is one that embeds.
func (r *relay) wrap(n int, reply []byte) []byte {
	if r.form != BridgeEmbedded {
		return reply
	}
	for _, m := range slices.Backward(r.sends[:n]) {
		reply = response(m, m[0], ok, reply)
	}
	return reply
}

// pass turns the blade's answer into the packet that follows the acceptance.
func (r *relay) pass(answer []byte) []byte {
	switch last := r.sends[len(r.sends)-1]; r.form {
	case BridgeAnonymous, BridgeRepeated:
		return response(r.request, ownAddress, answer[6], answer[7:len(answer)-1])
	case BridgeWrapped:
		return response(last, last[0], ok, answer)
	default:
		return answer
	}
}

// send pushes replies now or later. A controller tracks a request by its session's slot, so a late reply goes to the session that the
// same client has opened since, if the first one is closed.
func (r *relay) send(after time.Duration, replies ...[]byte) {
	b := r.controller
	push := func() {
		to := r.session
		if !slices.Contains(b.sessions, to) {
			i := slices.IndexFunc(b.sessions, func(s *session) bool { return s.active && s.peer == r.session.peer })
			if i < 0 {
				return
			}
			to = b.sessions[i]
		}
		for _, reply := range replies {
			b.push(to, payloadIPMI, nil, reply)
		}
	}
	if after == 0 {
		push()
		return
	}
	time.AfterFunc(after, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		push()
	})
}
