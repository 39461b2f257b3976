// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/internal/openstack"
)

// Statuses of volumes and attachments.
const (
	available = "available"
	reserved  = "reserved"
	attaching = "attaching"
	inUse     = "in-use"
	detaching = "detaching"
)

// mountpoint marks the attachments that Ferrite or Ironic has made. Nova's have a device's name.
const mountpoint = "ironic_mountpoint"

// attachmentsAPI asks for the microversion that has /attachments.
var attachmentsAPI = http.Header{"Openstack-Api-Version": {"volume 3.27"}}

type volume struct {
	Status      string
	Multiattach bool
	Project     string       `json:"os-vol-tenant-attr:tenant_id"`
	Attachments []attachment // only the complete ones
}

type attachment struct {
	ID     string `json:"attachment_id"`
	Server string `json:"server_id"`
	Device string
}

// attachedTo returns the volume's attachment to one of the servers, or nil.
func (v volume) attachedTo(servers []string) *attachment {
	for _, a := range v.Attachments {
		if a.Server != "" && slices.Contains(servers, a.Server) {
			return &a
		}
	}
	return nil
}

func (v volume) free() bool { return v.Status == available || v.Status == inUse && v.Multiattach }

// api makes single calls. None is retried: see settle.
type api struct {
	service *openstack.Service
	permit  bmc.Permit
}

func (a api) get(ctx context.Context, id string) (volume, error) {
	var answer struct{ Volume volume }
	err := a.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: "volumes/" + id, Once: true}, &answer)
	if err == nil && answer.Volume.Status == "" {
		err = fmt.Errorf("the answer of Cinder to GET /volumes/%s describes no volume: check cinder.endpoint_override", id)
	}
	return answer.Volume, err
}

// write sends a call under the permit. Cinder ends an attachment that Nova knows only for a request with a service token.
func (a api) write(ctx context.Context, c openstack.Call, out any) error {
	c.Once, c.Service, c.Before = true, true, func(ctx context.Context) error { return bmc.CheckPermit(ctx, a.permit) }
	err := a.service.Do(ctx, c, out)
	if openstack.Status(err) == http.StatusConflict {
		return fmt.Errorf("%w; the account of [cinder] needs a role from Cinder's service_token_roles", err)
	}
	return err
}

type object = map[string]any

func (a api) act(ctx context.Context, id, action string, args object, out any) error {
	err := a.write(ctx, openstack.Call{Method: http.MethodPost, Path: "volumes/" + id + "/action", Body: object{action: args}}, out)
	if err != nil {
		return fmt.Errorf("%s: %w", action, err)
	}
	return nil
}

// move sends an action that only changes the volume's status. Cinder refuses it if the status has changed since it was read.
func (a api) move(ctx context.Context, id, action string) error {
	err := a.act(ctx, id, action, object{}, nil)
	if openstack.Status(err) == http.StatusBadRequest {
		return busyError{err}
	}
	return err
}

// reservedByOther reports whether a volume is in status attaching for somebody else. Nova's reservations have a record; ours have none.
func (a api) reservedByOther(ctx context.Context, id string) (bool, error) {
	type record struct{ Status string }
	var answer struct{ Attachments []record }
	query := url.Values{"volume_id": {id}, "all_tenants": {"1"}}
	err := a.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: "attachments", Query: query, Header: attachmentsAPI, Once: true}, &answer)
	return slices.ContainsFunc(answer.Attachments, func(r record) bool { return r.Status == reserved || r.Status == attaching }), err
}

// busyError says that somebody else is working on a volume.
type busyError struct{ error }

func (e busyError) Unwrap() error { return e.error }

// Pauses between the tries of a sequence. A busy volume is waited for about half a minute.
const (
	firstPause   = 250 * time.Millisecond
	longestPause = 10 * time.Second
	busyTries    = 8
)

// settle reads a volume and runs a sequence of calls on it. After a temporary failure it starts over with the read, until ctx ends.
func (a api) settle(ctx context.Context, id string, sequence func(volume) error) error {
	var last error
	for busy, pause := 0, firstPause; ; pause = min(2*pause, longestPause) {
		v, err := a.get(ctx, id)
		if err == nil {
			err = sequence(v)
		}
		if err != nil && last != nil && ctx.Err() != nil {
			return last // it says more than a try that was cut short
		}
		if _, is := errors.AsType[busyError](err); is {
			busy++
		} else if !openstack.Temporary(err) {
			return err
		}
		if last = err; busy == busyTries {
			return err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return err
		}
	}
}
