// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/jsonvalue"
	"ferrite/internal/text/redact"
)

// Commands returns the commands that the agent has received since its start, and its start time.
func (ag *Agent) Commands(ctx context.Context) (Said, error) {
	ctx, cancel := context.WithTimeout(ctx, ag.timeout()) // for all its requests together
	defer cancel()
	said, _, err := ag.status(ctx, opList)
	if err != nil {
		return Said{}, err
	}
	for range mostStarts {
		commands, kept, err := ag.list(ctx)
		if err != nil {
			return Said{}, err
		}
		said.Commands = commands
		if kept {
			return said, nil
		}
		// The list came over a new connection: the agent may have restarted since it reported its start time.
		again, _, err := ag.status(ctx, opList)
		if err != nil {
			return Said{}, err
		}
		if again.Started.Equal(said.Started) {
			return said, nil
		}
		said = again
	}
	return Said{}, ag.broken(opList, fmt.Errorf("it has reported another start time %d times in a row", mostStarts))
}

// History is Commands without the start time, which saves a request.
func (ag *Agent) History(ctx context.Context) ([]Command, error) {
	commands, _, err := ag.list(ctx)
	return commands, err
}

const opList = "list of commands"

// list reads the agent's commands; kept reports whether a connection was reused.
func (ag *Agent) list(ctx context.Context) (commands []Command, kept bool, err error) {
	var list struct {
		Commands *[]wire `json:"commands"`
	}
	kept, err = ag.ask(ctx, opList, http.MethodGet, "/v1/commands/", nil, nil, &list)
	if err != nil {
		return nil, false, err
	}
	if list.Commands == nil {
		return nil, false, ag.broken(opList, errors.New("wanted a list of commands"))
	}
	commands = make([]Command, 0, len(*list.Commands))
	for _, w := range *list.Commands {
		c, err := ag.command(w)
		if err != nil {
			return nil, false, ag.broken(opList, err)
		}
		commands = append(commands, c)
	}
	return commands, kept, nil
}

// mostStarts is how often Commands starts over because the agent has restarted.
const mostStarts = 3

// status asks when the agent started; kept reports whether a connection was reused.
func (ag *Agent) status(ctx context.Context, op string) (said Said, kept bool, err error) {
	var s struct {
		Started *float64 `json:"started_at"`
		Version string   `json:"version"`
	}
	if kept, err = ag.ask(ctx, op, http.MethodGet, "/v1/status", nil, nil, &s); err != nil {
		return Said{}, kept, err
	}
	if s.Started == nil {
		return Said{}, kept, ag.broken(op, errors.New("wanted started_at"))
	}
	at, err := started(*s.Started)
	if err != nil {
		return Said{}, kept, ag.broken(op, err)
	}
	return Said{Started: at, Version: clip(s.Version, 40)}, kept, nil
}

// Tell sends the agent a command, without retries, and returns at once. A synchronous command has ended by then; others still run.
// It calls allowed, which may be nil, before the last byte of a large command.
// If that fails, the agent never gets the whole command, and the error is returned as it is.
func (ag *Agent) Tell(ctx context.Context, name string, params map[string]any, allowed func() error) (Command, error) {
	if err := check(name, params); err != nil {
		return Command{}, &Error{Kind: Invalid, Op: clip(name, 60), Agent: ag.name, Err: err}
	}
	if params == nil {
		params = map[string]any{}
	}
	body, err := appendJSON(nil, map[string]any{"name": name, "params": params})
	if err != nil {
		return Command{}, &Error{Kind: Invalid, Op: name, Agent: ag.name, Err: errors.New("its parameters are no JSON")}
	}
	up := &upload{body: body, allowed: allowed}
	c, err := ag.one(ctx, name, http.MethodPost, "/v1/commands/", url.Values{"wait": {"false"}}, up)
	if refusal := up.refusal.Load(); refusal != nil {
		return Command{}, *refusal
	}
	return c, err
}

// leastPollPause is the first pause of Wait. Later ones are a third of the time that it has waited.
const leastPollPause = 10 * time.Millisecond

// Wait polls a command until it or ctx has ended. It never sends wait=true: agent 10.2 then answers no other request until the
// command ends, even after the client has hung up.
func (ag *Agent) Wait(ctx context.Context, id string) (Command, error) {
	const op = "wait for a command"
	if !plain(id) {
		return Command{}, &Error{Kind: Invalid, Op: op, Agent: ag.name, Err: fmt.Errorf("its id is %q", clip(id, 60))}
	}
	for start := time.Now(); ; {
		c, err := ag.one(ctx, op, http.MethodGet, "/v1/commands/"+id, nil, nil)
		if err != nil || c.Ended() {
			return c, err
		}
		if !ctxtime.Sleep(ctx, max(leastPollPause, time.Since(start)/3)) {
			return c, &Error{Kind: Gone, Op: op, Agent: ag.name, Sent: true, Err: ctx.Err()}
		}
	}
}

func (ag *Agent) one(ctx context.Context, op, method, path string, query url.Values, body *upload) (Command, error) {
	var w wire
	if _, err := ag.ask(ctx, op, method, path, query, body, &w); err != nil {
		return Command{}, err
	}
	c, err := ag.command(w)
	if err != nil {
		return Command{}, ag.broken(op, err)
	}
	return c, nil
}

// ask sends one request and reads its answer; kept reports whether a connection was reused.
func (ag *Agent) ask(ctx context.Context, op, method, path string, query url.Values, body *upload, into any) (kept bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, ag.timeout())
	defer cancel()
	var sent, old atomic.Bool
	ctx = httptrace.WithClientTrace(context.WithValue(ctx, talkingTo{}, ag), &httptrace.ClientTrace{
		GotConn:      func(i httptrace.GotConnInfo) { old.Store(i.Reused) },
		WroteHeaders: func() { sent.Store(true) },
	})
	fail := func(kind Kind, text string, err error) (bool, error) {
		return old.Load(), &Error{Kind: kind, Op: op, Agent: ag.name, Text: text, Sent: sent.Load(), Err: err}
	}
	if query == nil {
		query = url.Values{}
	}
	if path != "/v1/status" { // /v1/status needs no token
		query.Set("agent_token", ag.at.Token)
	}
	u := url.URL{Scheme: ag.url.Scheme, Host: ag.key, Path: strings.TrimRight(ag.url.Path, "/") + path, RawQuery: query.Encode()}
	req, err := http.NewRequestWithContext(ctx, method, u.String(), http.NoBody)
	if err != nil {
		return fail(Invalid, "", errors.New("its callback URL cannot be used"))
	}
	req.Host = ag.url.Host
	req.Header.Set("Accept", "application/json")
	if body != nil {
		body.attach(req)
		req.Header.Set("Content-Type", "application/json")
	}
	res, err := ag.agents.client.Do(req)
	if err != nil {
		return fail(Gone, "", cause(err))
	}
	defer res.Body.Close()
	most := ag.agents.cfg.Largest
	answer := &driveFilter{from: res.Body}
	if method == http.MethodGet && path == "/v1/commands/" { // the list repeats every archive of logs that the agent has sent
		answer = &driveFilter{from: answer, key: logsKey}
	}
	data, err := io.ReadAll(io.LimitReader(answer, most+1))
	switch {
	case err != nil:
		return fail(Gone, "", cause(err))
	case int64(len(data)) > most:
		return fail(Broken, "", fmt.Errorf("its answer is longer than %d bytes", most))
	case res.StatusCode != http.StatusOK:
		kind, text := ag.refusal(res.StatusCode, data)
		return fail(kind, text, nil)
	}
	if err := jsonvalue.Unmarshal(data, into); err != nil {
		return fail(Broken, "", errors.New("wanted JSON, found something else"))
	}
	return old.Load(), nil
}

// refusal reads an answer that is not 200.
func (ag *Agent) refusal(status int, data []byte) (Kind, string) {
	var f struct {
		Text string `json:"faultstring"`
	}
	if json.Unmarshal(data, &f) != nil || f.Text == "" {
		return Broken, fmt.Sprintf("status %d without a faultstring", status)
	}
	kind := map[int]Kind{
		http.StatusBadRequest: Refused, http.StatusUnauthorized: Unauthorized, http.StatusNotFound: Missing, http.StatusConflict: Busy,
	}[status]
	return cmp.Or(kind, Broken), clip(ag.safe(f.Text), longest)
}

func (ag *Agent) broken(op string, err error) error {
	return &Error{Kind: Broken, Op: op, Agent: ag.name, Sent: true, Err: err}
}

// safe takes the token, and what else looks like a secret, out of a text of the agent's.
func (ag *Agent) safe(text string) string { return redact.New(ag.at.Token).Text(text) }

// cause is the reason without the request's URL, which has the token.
func cause(err error) error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		return u.Err
	}
	return err
}
