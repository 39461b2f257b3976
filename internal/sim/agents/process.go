// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"ferrite/internal/sim"
)

// process is an agent from its start to its end. The machine's mu guards its mutable fields.
type process struct {
	m       *machine
	params  map[string]string // of the kernel
	started time.Time         // by its own clock
	ctx     context.Context   // ends with the agent, or with the farm
	cancel  context.CancelFunc
	threads chan struct{} // requests that it is busy with

	apis     []string // the one that answered last is the first
	minor    int      // of the API's newest version
	token    string
	uuid     string
	interval time.Duration // heartbeat_timeout
	beat     *time.Timer   // the next heartbeat
	due      time.Time
	last     time.Time
	sending  bool // a heartbeat is under way
	skipped  int  // heartbeats that fault Silent has lost

	refusesMD5   bool // set by the lookup
	installsGRUB bool // likewise

	deafUntil <-chan struct{} // of the command whose wait blocks a deaf agent; guarded by m.mu

	commands []*command
	running  *command
	managers string // version of its hardware managers
	forged   bool   // its heartbeats carry a different certificate than it serves
	poisoned bool
	wrote    bool            // it has written an image, and so knows the partitions
	kept     map[string]bool // images that were not streamed, by id
}

const (
	threads     = 10
	masked      = "******"
	shortestKey = 32
	lookupFor   = 600 * time.Second
	beatLeast   = 5 * time.Second
)

// run starts an agent. It knows nothing of the one before it.
func (m *machine) run(life int, params map[string]string) {
	p := &process{
		m: m, params: params, started: time.Now(), kept: map[string]bool{}, threads: make(chan struct{}, threads),
		token: params["ipa-agent-token"], managers: "1.0",
	}
	for _, api := range strings.Split(params["ipa-api-url"], ",") {
		if api = strings.TrimRight(strings.TrimSpace(api), "/"); api != "" {
			p.apis = append(p.apis, api)
		}
	}
	m.mu.Lock()
	if m.life != life {
		m.mu.Unlock()
		return
	}
	if m.fault == Upgraded && m.harmed {
		p.managers = upgradedManagers
	}
	if m.fault == Clock {
		p.started = time.Unix(0, 0).Add(time.Duration(m.boots) * time.Minute)
	}
	p.ctx, p.cancel = context.WithCancel(m.farm.ctx)
	p.forged = m.harm(Certificate)
	m.agent, m.state, m.note = p, Lookup, ""
	m.report(sim.RamdiskStarts, "agent")
	m.mu.Unlock()
	m.farm.starts.Add(1)
	p.inspect()
	p.lookup(0, time.Now())
}

// endAgent ends the agent, and aborts its work; the caller holds mu.
func (m *machine) endAgent() {
	p := m.agent
	if p == nil {
		return
	}
	m.agent = nil
	p.cancel()
	if p.beat != nil {
		p.beat.Stop()
	}
	if c := p.running; c != nil {
		m.told[c.entry].close(Cut, "the agent has ended")
	}
}

// alive reports whether the agent has not ended.
func (p *process) alive() bool { return p.ctx.Err() == nil }

// says records the agent's state and a note.
func (p *process) says(s State, note string) bool {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	if p.m.agent != p {
		return false
	}
	p.m.state, p.m.note = s, note
	return true
}

// call asks the API, and the next of several when one cannot be reached.
func (p *process) call(method, path string, newest int, body any) (status int, data []byte, err error) {
	if len(p.apis) == 0 {
		return 0, nil, errors.New("the kernel's parameters have no ipa-api-url")
	}
	h := http.Header{"Accept": {"application/json"}, "Content-Type": {"application/json"}}
	if newest > 0 {
		h.Set("X-OpenStack-Ironic-API-Version", "1."+strconv.Itoa(min(p.minor, newest)))
	}
	var text []byte
	if body != nil {
		if text, err = json.Marshal(body); err != nil {
			return 0, nil, err
		}
	}
	for range p.apis {
		if status, data, err = p.ask(method, p.apis[0]+path, h, text); err == nil {
			return status, data, nil
		}
		p.apis = append(p.apis[1:], p.apis[0])
	}
	return 0, nil, err
}

// fallbackMinor is the API version that an agent assumes while it cannot read the real one.
const fallbackMinor = 31

// version asks for the API's newest version, unless it is known.
func (p *process) version() {
	if p.minor > fallbackMinor {
		return
	}
	p.minor = fallbackMinor
	var doc struct {
		Default struct{ Version string } `json:"default_version"`
	}
	if _, data, err := p.call(http.MethodGet, "/", 0, nil); err == nil && json.Unmarshal(data, &doc) == nil {
		if _, minor, ok := strings.Cut(doc.Default.Version, "."); ok {
			if n, err := strconv.Atoi(minor); err == nil {
				p.minor = n
			}
		}
	}
}

// found is the answer to a lookup, as far as the agent needs it.
type found struct {
	Node   struct{ UUID string }
	Config struct {
		Timeout float64 `json:"heartbeat_timeout"`
		Token   string  `json:"agent_token"`
		MD5     *bool   `json:"agent_md5_checksum_enable"`
		GRUB    bool    `json:"enable_bios_bootloader_install"`
	}
}

func (p *process) lookupPath() string {
	query := url.Values{"addresses": {p.m.mac()}}
	if p.uuid != "" {
		query.Set("node_uuid", p.uuid)
	}
	return "/v1/lookup?" + query.Encode()
}

// lookup asks which node this is, retrying until the API finds it.
func (p *process) lookup(try int, since time.Time) {
	if !p.alive() {
		return
	}
	p.version()
	path := p.lookupPath()
	if p.harm(Token) {
		_, _, _ = p.call(http.MethodGet, path, 62, nil) // another client looks the node up and keeps the response
	}
	status, data, err := p.call(http.MethodGet, path, 62, nil)
	var doc found
	if err == nil && status == http.StatusOK {
		if err = json.Unmarshal(data, &doc); err == nil && doc.Node.UUID != "" {
			p.knows(doc)
			return
		}
	}
	pause := time.Duration(rand.Int64N(int64(min(time.Second<<min(try, 10), time.Minute)))) + time.Millisecond
	if status == http.StatusConflict {
		pause = []time.Duration{5, 10, 30}[min(try, 2)] * time.Second
	}
	if err == nil {
		err = fmt.Errorf("status %d: %.200s", status, data)
	}
	if !p.says(Lookup, "lookup: "+err.Error()) {
		return
	}
	f := p.m.farm
	if time.Since(since) > f.cfg.pause(lookupFor) { // the process ends, and is started again
		try, since = -1, time.Now()
	}
	f.later(f.cfg.pause(pause), func() { p.lookup(try+1, since) })
}

// knows handles a successful lookup.
func (p *process) knows(doc found) {
	m := p.m
	m.mu.Lock()
	if m.agent != p {
		m.mu.Unlock()
		return
	}
	p.uuid, m.node = doc.Node.UUID, doc.Node.UUID
	p.installsGRUB = doc.Config.GRUB
	p.refusesMD5 = doc.Config.MD5 != nil && !*doc.Config.MD5
	p.interval = time.Duration(doc.Config.Timeout * float64(time.Second))
	if p.interval <= 0 {
		p.interval = 300 * time.Second
	}
	if t := doc.Config.Token; len(t) >= shortestKey { // it replaces the token of the kernel parameters
		p.token = t
	}
	if p.token == "" {
		m.state, m.note = Lost, "somebody took its token before"
		m.mu.Unlock()
		return
	}
	m.state, m.note = Agent, ""
	m.mu.Unlock()
	p.heartbeat()
}

// harm reports whether a one-time fault fires now.
func (p *process) harm(fault Fault) bool {
	m := p.m
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.harm(fault)
}

func (m *machine) harm(fault Fault) bool {
	if m.fault != fault || m.harmed {
		return false
	}
	m.harmed = true
	return true
}
