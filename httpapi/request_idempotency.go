// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/receipts"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// The handler of a keyed route puts its answer into a receipt before it hands its change over. The writer stores both
// in one commit, and a repeat gets that answer without running the handler (R6).

const (
	headerKey         = "Idempotency-Key"
	headerIdempotency = "Ferrite-Idempotency" // of an answer: honored, replayed, ignored or unknown
	headerRepeat      = "Ferrite-Repeat"      // counts the repeats of a request from 1

	repeatWait   = 10 * time.Second // for the first request, if that is under way on the same conductor
	refusalTries = 3                // to store a refusal while other repeats store theirs
)

// ExpireReceipts keeps the idempotency keys within their bounds until ctx ends. The log's leader runs it.
func (s *Server) ExpireReceipts(ctx context.Context) error {
	receipts.Expire(ctx, s.cfg.Store, receipts.MaxCount, s.cfg.Logger)
	return nil
}

// keySupport says in advance what becomes of a key.
func (s *Server) keySupport() string {
	if s.cfg.Waits != nil && s.cfg.Waits(true) != nil { // the log is not open yet
		return "unknown"
	}
	return "honored"
}

// readKey sets r.key if the request has a key that is honored.
func (r *request) readKey() error {
	if r.ctx.IsGet() {
		return nil
	}
	values := r.ctx.Request.Header.PeekAll(headerKey)
	if len(values) == 0 {
		return nil
	}
	if !r.route.keyed || receipts.IsEmptyKey(values) {
		r.header(headerIdempotency, "ignored")
		return nil
	}

	key, err := receipts.ParseKey(values)
	if err != nil {
		return err
	}

	caller := cmp.Or(r.userID, r.user)
	if r.via.Person != nil {
		caller = r.via.Person.ID()
	}
	account := "user " + cmp.Or(r.via.Creator, r.user, "anonymous") // further tokens bring no further share
	if !r.who.System {
		account = "project " + r.who.Project
	}

	repeat, _ := strconv.Atoi(string(r.ctx.Request.Header.Peek(headerRepeat))) // any other text counts as none
	r.key = &receipts.Request{
		ID: receipts.Digest(r.who.Project, caller, r.via.TokenID, key), Account: account, RequestID: r.id,
		Digest: receipts.Digest(r.ctx.URI().PathOriginal(), r.ctx.URI().QueryString(), r.ctx.PostBody()),
	}
	r.key.Repeat = max(0, repeat)
	r.header(headerIdempotency, "honored")
	return nil
}

// handleOnce runs the handler of a request with a key, unless it is a repeat.
func (r *request) handleOnce() error {
	leave, hasTurn := r.s.repeats.Claim(r.key.ID, repeatWait)
	defer leave()

	if repeat, err := r.replay(); repeat {
		return err
	}
	if !hasTurn {
		return receipts.ErrInProgress
	}

	refusal := r.handle()
	if refusal == nil || ops.OutcomeOf(refusal) != node.NotStated {
		return refusal
	}

	// Any refusal may be due to the same request, which another conductor has carried out meanwhile.
	r.leave()
	for range refusalTries {
		if r.s.fresh(r) != nil {
			break
		}
		if repeat, err := r.replay(); repeat {
			return err
		}

		err := r.storeRefusal(refusal)
		_, raced := errors.AsType[*persistence.Conflict](err)
		if err == nil || !raced && r.key.Repeat == 0 { // a full disk must not hide why a first request is refused
			return refusal
		}
	}
	return persistence.ErrUnknown
}

// storeRefusal keeps the earlier tries of a refused request from being carried out later. Overload and outages say
// nothing about those.
func (r *request) storeRefusal(refusal error) error {
	e := r.refusalOf(refusal)
	isVerdict := e.Status < http.StatusInternalServerError && e.Status != http.StatusTooManyRequests
	if !isVerdict {
		return nil
	}
	return r.storeAlone(r.key.Refusal(e.Status, ops.CodeOf(refusal), shortened(e.Text)))
}

// replayOrRefuse answers a caller whom the policy refuses. A lessee's teardown hides the node from its own repeat.
func (r *request) replayOrRefuse(refusal error) error {
	cause, ok := errors.AsType[*node.Error](refusal)
	isHidden := ok && cause.Kind == node.NotFound
	if !isHidden || r.unread {
		return refusal
	}
	if err := r.readKey(); err != nil || r.key == nil {
		return refusal
	}

	if repeat, err := r.replay(); repeat {
		return err
	}
	return refusal
}

// replay answers or refuses the request if another one with its key was carried out.
func (r *request) replay() (repeat bool, _ error) {
	first, err := r.key.First(r.s.cfg.Store)
	if first == nil || first.RequestID == r.id {
		return err != nil, err
	}

	r.header(headerIdempotency, "replayed")
	r.tell("repeat_of", first.RequestID)
	if first.Location != "" {
		r.location(first.Location)
	}

	switch {
	case first.Created != "":
		err = r.route.replay(r, first.Created)
	case first.Body != nil:
		r.json(first.Status, first.Body)
	default:
		r.empty(first.Status)
	}
	return true, err
}

func replayJob(r *request, uuid string) error {
	job, found := r.s.cfg.Jobs.Get(uuid)
	if !found || !r.reachesJob(job) {
		return receipts.Gone("Job", uuid)
	}
	return r.marshal(http.StatusAccepted, wire.ShowJob(job))
}

// replay shows a resource that the first request has created.
func (k *resource[T]) replay(r *request, uuid string) error {
	x, found := persistence.One[T](r.s.cfg.Store, uuid)
	if !found || !r.visible(x) {
		return receipts.Gone(k.rules.Title, uuid)
	}
	k.answer(r, http.StatusCreated, x, k.table.Detail(r.minor()))
	return nil
}

// addStatesReceipt prepares the receipt of a request whose outcome shows in the states of the node in its path.
func (r *request) addStatesReceipt() {
	if r.key != nil {
		location := "/v1/nodes/" + r.param(0) + "/states"
		r.receipt = r.key.Receipt(receipts.Answer{Status: http.StatusAccepted, Location: location})
	}
}

// deploymentReceipt returns the receipt of a planned deployment or rebuild.
func (r *request) deploymentReceipt(nodeUUID string, planned instance.Answer) *node.Receipt {
	answer := receipts.Answer{Status: http.StatusAccepted, Location: "/v1/nodes/" + nodeUUID + "/states"}
	if planned.Unchanged {
		answer = receipts.Answer{Status: http.StatusOK}
	}

	answer.Body, _ = json.Marshal(planned)
	if len(answer.Body) > receipts.MaxBody {
		planned.Outcome = instance.Outcome{
			Unchanged: planned.Unchanged, Addresses: []string{},
			Warnings: []string{"the first answer was too long to be kept: read the node"},
		}
		answer.Body, _ = json.Marshal(planned)
	}
	return r.key.Receipt(answer)
}

// storeAlone commits the receipt of a request that has no effect.
func (r *request) storeAlone(receipt *node.Receipt) error {
	ctx, cancel := r.waitContext()
	defer cancel()

	var tx persistence.Tx
	persistence.AddReceipt(&tx, receipt)
	_, err := r.s.cfg.Store.Commit(ctx, tx)
	return err
}
