// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// refusal is an agent's error response.
type refusal struct {
	Code string `json:"faultcode"`
	Text string `json:"faultstring"`
}

const (
	mostSent = 256 << 20 // bytes of a request: a step may carry a config drive, twice
	spoiled  = "Object of type TypeError is not JSON serializable"
)

// serve answers for the agent that the path names: /a/3/v1/commands/.
func (f *Farm) serve(w http.ResponseWriter, r *http.Request) {
	rest, ok := strings.CutPrefix(r.URL.Path, "/a/")
	number, path, _ := strings.Cut(rest, "/")
	i, err := strconv.Atoi(number)
	if !ok || err != nil || i < 0 || i >= len(f.machines) {
		reply(w, http.StatusNotFound, refusal{"Client", "there is no agent here: wanted /a/NUMBER/v1/commands/"})
		return
	}
	m := &f.machines[i]
	m.mu.Lock()
	p, listens := m.agent, m.state == Agent
	if p == nil || !listens {
		m.mu.Unlock()
		panic(http.ErrAbortHandler) // like a closed port
	}
	late, deafUntil := m.fault == Late, p.deafUntil
	m.mu.Unlock()
	body, err := io.ReadAll(io.LimitReader(r.Body, mostSent))
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	ctx, cancel := context.WithCancel(r.Context()) // ends with the request or with the agent
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	select {
	case p.threads <- struct{}{}:
	case <-ctx.Done():
		panic(http.ErrAbortHandler)
	}
	leave := true
	defer func() {
		if leave {
			<-p.threads
		}
	}()
	if late {
		ctxtime.Sleep(ctx, f.cfg.pause(between(time.Second, 1, 5)))
	}
	if deafUntil != nil {
		select {
		case <-deafUntil:
		case <-ctx.Done():
		}
	}
	status, answer, c := p.answer(r, "/"+path, body)
	if c != nil && r.URL.Query().Get("wait") == "true" {
		m.mu.Lock()
		if m.fault == Deaf {
			p.deafUntil = c.done
		}
		m.mu.Unlock()
		select {
		case <-c.done:
		case <-p.ctx.Done():
			panic(http.ErrAbortHandler)
		case <-r.Context().Done(): // the agent does not see that, and keeps waiting
			leave = !p.abandon(c)
			panic(http.ErrAbortHandler) // a return would send an empty 200, which a closing client may still read
		}
		m.mu.Lock()
		answer = c.document()
		m.mu.Unlock()
	}
	if !p.alive() {
		panic(http.ErrAbortHandler)
	}
	begun := r.Method == http.MethodPost && c != nil
	if begun && c.then != nil { // only the request that has set it may read it
		defer c.then(p)
	}
	if begun && p.hangsUpOn(c) {
		panic(http.ErrAbortHandler)
	}
	reply(w, status, answer)
}

// hangsUpOn reports whether the answer to a command that has begun is lost.
func (p *process) hangsUpOn(c *command) bool {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	return p.m.fault == HangsUp && c.entry%2 == 0
}

// answer does what a request asks for; c is the command that the answer describes.
func (p *process) answer(r *http.Request, path string, body []byte) (status int, doc any, c *command) {
	path = strings.TrimSuffix(path, "/")
	switch path {
	case "", "/v1":
		return http.StatusOK, map[string]string{"name": "OpenStack Ironic Python Agent API"}, nil
	case "/v1/status":
		return http.StatusOK, map[string]any{"started_at": float64(p.started.UnixMicro()) / 1e6, "version": p.m.farm.cfg.Version}, nil
	}
	if r.URL.Query().Get("agent_token") != p.token {
		p.refuses()
		return http.StatusUnauthorized, refusal{"Client", "401 Unauthorized: Token invalid."}, nil
	}
	id, one := strings.CutPrefix(path, "/v1/commands/")
	switch {
	case path == "/v1/commands" && r.Method == http.MethodPost:
		return p.told(body)
	case path == "/v1/commands" && r.Method == http.MethodGet:
		return p.list()
	case one && r.Method == http.MethodGet:
		p.m.mu.Lock()
		defer p.m.mu.Unlock()
		for _, c := range p.commands {
			if c.id == id {
				return http.StatusOK, c.document(), c
			}
		}
		return http.StatusNotFound, refusal{"Client", "Not found: Command Result with id " + id + " not found."}, nil
	default:
		return http.StatusNotFound, refusal{"Client", "404 Not Found"}, nil
	}
}

func (p *process) list() (int, any, *command) {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	if p.poisoned {
		return http.StatusInternalServerError, refusal{"Server", spoiled}, nil
	}
	out := make([]document, len(p.commands))
	for i, c := range p.commands {
		out[i] = c.document()
	}
	return http.StatusOK, map[string]any{"commands": out}, nil
}

func (p *process) refuses() {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	p.m.refused++
}

// abandon leaves a thread waiting for a command whose client has left; false = it has ended.
func (p *process) abandon(c *command) bool {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	select {
	case <-c.done:
		return false
	default:
		c.abandoned++
		return true
	}
}

// document is a command as the agent reports it.
type document struct {
	ID     string   `json:"id"`
	Name   string   `json:"command_name"`
	Status string   `json:"command_status"`
	Error  *failure `json:"command_error"`
	Result any      `json:"command_result"`
}

// failure is why a command has failed.
type failure struct {
	Type    string `json:"type"`
	Code    int    `json:"code"`
	Message string `json:"message"`
	Details string `json:"details"`
}

func (c *command) document() document {
	result := c.result
	if text, ok := result.(string); ok {
		result = map[string]string{"result": text}
	}
	return document{c.id, c.name, c.status, c.err, result}
}

// fields are the parameters of a command.
type fields map[string]json.RawMessage
