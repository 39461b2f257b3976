// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"ferrite/internal/sim"
)

const (
	running   = "RUNNING"
	succeeded = "SUCCEEDED"
	failed    = "FAILED"
	mismatch  = "CLEAN_VERSION_MISMATCH"
)

// command is one command of an agent. The machine's mu guards its mutable fields.
type command struct {
	id, name  string // without its extension
	status    string
	result    any
	err       *failure
	done      chan struct{} // closed at its end
	abandoned int           // threads still waiting for it after their client left
	entry     int           // in the ledger
	then      func(*process)
}

// order implements a command. Only check is called with the machine locked.
type order struct {
	quick bool                // synchronous: done before the response
	takes []string            // of a quick one: all parameters that it knows
	check func(fields) string // what is wrong with the parameters, "" = nothing
	names func(fields) mark   // of a step, for the ledger
	do    func(*process, fields) (any, *failure)
	then  func(*process) // runs after the response is sent
}

// mark identifies a step in the ledger.
type mark struct {
	Interface string `json:"interface"`
	Step      string `json:"step"`
	Run       string `json:"run"`
}

// told accepts or rejects a command.
func (p *process) told(body []byte) (int, any, *command) {
	m := p.m
	m.mu.Lock()
	defer m.mu.Unlock()
	refuse := func(status int, text string) (int, any, *command) {
		m.refused++
		return status, refusal{"Client", text}, nil
	}
	var b struct {
		Name   string  `json:"name"`
		Params *fields `json:"params"`
	}
	if json.Unmarshal(body, &b) != nil || b.Name == "" || b.Params == nil {
		return refuse(http.StatusBadRequest, "400 Bad Request: Missing or invalid name or params")
	}
	if p.running != nil {
		return refuse(http.StatusConflict, "Agent is busy: executing command "+p.running.name)
	}
	if m.fault == Busy && (m.refused+len(m.told))%2 == 0 {
		return refuse(http.StatusConflict, "Agent is busy: executing command collect_system_logs")
	}
	ext, name, _ := strings.Cut(b.Name, ".")
	if !slices.Contains(extensions, ext) {
		return refuse(http.StatusNotFound, "Not found: Extension with id "+ext+" not found.")
	}
	o, ok := orders[b.Name]
	if !ok {
		return refuse(http.StatusBadRequest, "Invalid command: Unknown command: "+name)
	}
	if o.quick {
		for key := range *b.Params {
			if !slices.Contains(o.takes, key) { // the agent records a failure that it cannot report
				p.poisoned = true
				m.refused++
				return http.StatusInternalServerError, refusal{"Server", spoiled}, nil
			}
		}
	}
	if o.check != nil {
		if wrong := o.check(*b.Params); wrong != "" {
			return refuse(http.StatusBadRequest, "Invalid command parameters: "+wrong)
		}
	}
	c := &command{id: uuid.NewString(), name: name, status: running, done: make(chan struct{}), entry: len(m.told)}
	entry := Command{ID: c.id, Time: time.Now(), Boot: m.boots, Name: b.Name, Status: running}
	if o.names != nil {
		at := o.names(*b.Params)
		entry.Interface, entry.Step, entry.Run = at.Interface, at.Step, at.Run
	}
	m.told, p.commands, p.running = append(m.told, entry), append(p.commands, c), c
	m.farm.commands.Add(1)
	m.report(sim.AgentCommanded, strings.TrimSpace(b.Name+" "+entry.Step))
	if o.quick {
		m.mu.Unlock() // no other command starts while this one runs
		result, err := o.do(p, *b.Params)
		m.mu.Lock()
		p.ends(c, result, err)
		c.then = o.then
		return http.StatusOK, c.document(), c
	}
	m.farm.later(m.commandTime(name, *b.Params), func() { p.does(o, c, *b.Params) })
	return http.StatusOK, c.document(), c
}

// does runs an asynchronous command.
func (p *process) does(o order, c *command, params fields) {
	if !p.alive() {
		return
	}
	result, err := o.do(p, params)
	m := p.m
	m.mu.Lock()
	defer m.mu.Unlock()
	p.ends(c, result, err)
	if m.agent != p {
		return
	}
	p.hurry()
	if o.then != nil && err == nil {
		m.farm.later(m.farm.cfg.pause(time.Second), func() { o.then(p) })
	}
}

// ends records a command's result; the caller holds mu.
func (p *process) ends(c *command, result any, err *failure) {
	if p.m.agent != p {
		return
	}
	c.status, c.result, c.err = succeeded, result, err
	why := ""
	if err != nil {
		c.status, why = failed, err.Message+": "+err.Details
		if err.Type == versionMismatch {
			c.status = mismatch
		}
	}
	p.m.told[c.entry].close(c.status, why)
	p.running = nil
	close(c.done)
	for range c.abandoned {
		<-p.threads
	}
}
