// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/internal/turns"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/look"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/sched/queuetime"
	"ferrite/node"
)

// Bounds of one call. Collections nest, so a bound for each answer is not enough.
const (
	maxCallBytes = 24 << 20
	maxCallTime  = 15 * time.Minute
)

// longCall is the error of a call that has used up its time.
type longCall time.Duration

func (d longCall) Error() string {
	return fmt.Sprintf("the BMC has not answered all requests within %s", time.Duration(d))
}

type object = resource.Object

// machine is a node's BMC for the length of one call of the driver.
type machine struct {
	target
	resource.Reader
	ctx    context.Context
	cfg    *Config
	driver driver
	node   *node.Node
	client *engine.Client
	by     engine.Caller
	permit bmc.Permit // nil = nothing can be changed
	system object     // as read last
	readAt time.Time  // of system; zero = the call has not read it since its last change

	options []object // see bootOptions

	look       *look.Look // nil = each reading is new
	scouts     *look.Scouts
	listsSince time.Time // see lists
	commanded  bool      // the call has sent a change

	waited  time.Duration // by the node's step, before this call has read anything
	retried time.Duration // spent on requests that had to be repeated; Config.Retry at most
	dropped bool          // the BMC has accepted a change of this call, and never shown it
	hurries bool          // see hasty
}

// query runs a call that only reads.
func query[T any](ctx context.Context, d driver, n *node.Node, command string, read func(*machine) (T, error)) (value T, err error) {
	err = d.call(ctx, n, command, nil, func(m *machine) (err error) {
		value, err = read(m)
		return err
	})
	return value, err
}

// call reads the node's system, runs do and formats its error.
func (d driver) call(ctx context.Context, n *node.Node, command string, p bmc.Permit, do func(*machine) error) error {
	shared := bmc.LookOf(ctx, beginLook)
	if shared != nil {
		ctx = bmc.WithLook(ctx, nil) // the witness must ask the BMC itself (I2)
	}
	return d.callUnread(ctx, n, command, p, func(m *machine) error {
		if err := m.begin(shared, command); err != nil {
			return bareError{err}
		}
		err := do(m)
		if err != nil && p != nil { // something that is remembered may be the cause
			m.client.Forget()
		}
		m.leaveSight(err == nil)
		return err
	})
}

// callUnread is call for work that must go on if the system cannot be read.
func (d driver) callUnread(ctx context.Context, n *node.Node, command string, p bmc.Permit, do func(*machine) error) error {
	t, err := d.target(n)
	if err != nil {
		return err
	}
	limit := maxCallTime
	if strings.HasSuffix(command, ".flash_image") { // an upload has a deadline of its own
		limit += min(d.cfg.UploadTimeout, math.MaxInt64-limit)
	}
	clock := cmp.Or(queuetime.Of(ctx), queuetime.New(queuetime.Longest))
	ctx, cancel := clock.WithTimeout(turns.For(ctx, n), limit, longCall(limit))
	defer cancel()
	m := &machine{target: t, ctx: ctx, cfg: &d.cfg, driver: d, node: n, client: d.engine.Open(t.Place), permit: p}
	m.waited = waitedHere(ctx, n)
	defer m.client.Release()
	m.scouts, m.listsSince = new(look.Scouts), time.Now()
	defer m.scouts.End()
	m.Reader = m.reader()
	m.by = engine.Caller{Request: bmc.Insists(ctx), Query: p == nil && command != powerStatus, Refused: n.Refused, Budget: new(maxCallBytes)}
	m.by.Command = isCommand(ctx, n, command, p)
	m.by.System = t.systemKey()
	m.by.Recognizes = d.recognizer(n)
	m.by.Partial = takesPartial(n, command)
	m.by.Restart = m.by.Request == nil && mayRestart(n, command)
	if m.by.Request == nil && n.Intent.Asked() {
		m.by.Request = n.Intent.ID
	}
	if command != identify {
		m.by.Pin = &engine.Pin{}
	}
	learns := command == identify && !n.Machine.AskedBMC() && n.Intent == nil
	if command == checkHealth || learns {
		m.by = m.by.InBackground()
		m.client.Begin(m.by)
		defer m.client.End(m.by)
	}
	return fail(n.UUID, t.Endpoint, command, do(m))
}

// onlyReads is the key that marks the context of a step which has a permit, and is a reading all the same.
type onlyReads struct{}

// isCommand reports whether a call changes something, or reads what a command waits for (S29).
func isCommand(ctx context.Context, n *node.Node, command string, p bmc.Permit) bool {
	if p != nil {
		return ctx.Value(onlyReads{}) == nil
	}
	return command == powerStatus || command == listTasks || command == identify && n.Intent != nil
}

// mayRestart reports whether the call waits for work that may restart the BMC: a task, an update or a reset. Only then is it worth the
// risk of a lock-out to try a refused login more often.
func mayRestart(n *node.Node, command string) bool {
	kind, _, _ := strings.Cut(command, ".")
	awaitsBMC := n.Paused != nil && (kind == "firmware" || kind == "management")
	return n.Guard.HasTask() || awaitsBMC
}

func (m *machine) inFlow() bool { return m.node.Intent != nil && len(m.node.Intent.Steps) > 0 }

func (m *machine) refresh() error { return m.whileBusy(m.readSystem) }

func (m *machine) readSystem() error {
	return m.pinned(func() error {
		system, err := m.client.System(m.ctx, m.by, m.systemID)
		if standard := engine.Respelled(system.Text("PowerState")); standard != "" {
			system["PowerState"] = standard
		}
		if err == nil {
			m.system, m.readAt = system, time.Now()
		}
		return err
	})
}

// require waits until the system shows a property.
func (m *machine) require(property string) error {
	if m.system.Object(property) != nil {
		return nil
	}
	return m.whileBusy(func() error {
		if err := m.readSystem(); err != nil || m.system.Object(property) != nil {
			return err
		}
		return fmt.Errorf("the attribute %s %w", property, errIncomplete)
	})
}

// reader returns a Reader whose requests are repeated while the BMC is busy.
func (m *machine) reader() resource.Reader {
	if m.look != nil {
		return m.lookReader()
	}
	retrying := func(read func(context.Context, engine.Caller, string) (object, error)) func(string) (object, error) {
		return func(path string) (o object, err error) {
			err = m.whileBusy(func() error { o, err = read(m.ctx, m.by, path); return err })
			return o, err
		}
	}
	return resource.Reader{Get: retrying(m.client.Get), AllPages: retrying(m.client.Collection)}
}

func (m *machine) managerPaths() []string {
	if paths := m.system.Links("Links", "ManagedBy"); paths != nil {
		return paths
	}
	return m.system.Links("Links", "Managers")
}

func (m *machine) chassis() (object, error) { return m.Optional(m.system.Links("Links", "Chassis")...) }

// send changes something under the call's permit.
func (m *machine) send(r engine.Request) (engine.Response, error) {
	return m.sendIf(r, func() error { return nil })
}

// post calls an action. Without parameters some BMCs refuse a body and others need an empty one.
func (m *machine) post(target string, body any) (engine.Response, error) {
	r, err := m.send(engine.Request{Method: http.MethodPost, Path: target, Body: body})
	if status := resource.Status(err); body == nil && (status == http.StatusBadRequest || status == http.StatusUnsupportedMediaType) {
		return m.post(target, object{})
	}
	return r, err
}

func preconditionFailed(err error) bool {
	status := resource.Status(err)
	return status == http.StatusPreconditionFailed || status == http.StatusPreconditionRequired
}

func (m *machine) notAllowed(property, value string, values []string) error {
	return m.invalid("The BMC of node %s does not allow %s %s. It allows: %s.", m.node.UUID, property, value, resource.Clip(strings.Join(values, ", ")))
}
