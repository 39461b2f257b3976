// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"net/http"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// Secrets rotates the key that secrets are sealed with (L3).
type Secrets interface {
	// RotateKey starts a rotation to the key in a file on the conductor's host; "" = to a new key. A cluster rotates to a key that all
	// conductors already have: to is its fingerprint, "" = the only candidate.
	RotateKey(ctx context.Context, file, to string) error
	// DropKey starts dropping a cluster's old key, once nothing is sealed with it.
	DropKey(ctx context.Context) error
	// KeyStatus reports the progress of a rotation.
	KeyStatus(ctx context.Context) KeyStatus
}

// KeyStatus is the answer to GET /v1/x/secrets: fingerprints, never keys.
type KeyStatus struct {
	Key      string `json:"key"`                 // the current key
	Rotating string `json:"rotating,omitempty"`  // the key being replaced; empty = no rotation in progress
	Resealed int    `json:"resealed"`            // records sealed again since the conductor started
	Left     int    `json:"left"`                // records left to reseal at the last scan
	Problem  string `json:"problem,omitempty"`   // why a rotation waits
	Kept     string `json:"key_file,omitempty"`  // where the conductor keeps its key
	Advice   string `json:"next_step,omitempty"` // what the operator has to do

	// Places has, by fingerprint, the file on this conductor's host that holds each key now.
	Places map[string]string `json:"key_places,omitzero"`

	// Only with several conductors:
	Phase   string      `json:"phase,omitempty"`   // keeping, sealing, sealed, dropping; none = no rotation is under way
	New     string      `json:"new_key,omitempty"` // target of the rotation in progress
	Old     string      `json:"old_key,omitempty"` // the key that may be dropped
	Members []KeyMember `json:"members,omitempty"`
}

// KeyMember lists the keys that one conductor has.
type KeyMember struct {
	Name    string   `json:"name"`
	Key     string   `json:"key,omitempty"`    // its current key
	Others  []string `json:"others,omitempty"` // further keys that it can decrypt with
	Problem string   `json:"problem,omitempty"`
}

func keyRoutes() []route {
	return []route{{
		method: get, path: "/x/secrets", rule: policy.Must("secrets:manage"), handle: showKey, local: true,
		doc: openapi.OK("Show the state of the cluster key", openapi.For[KeyStatus]("KeyStatus")),
	}, {
		method: post, path: "/x/secrets/rotate", rule: policy.Must("secrets:manage"), handle: rotateKey, local: true,
		doc: openapi.Accepted("Rotate the cluster key", openapi.Object("key_file", "string", "fingerprint", "string")),
	}, {
		method: post, path: "/x/secrets/drop", rule: policy.Must("secrets:manage"), handle: dropKey, local: true,
		doc: openapi.Accepted("Drop the former cluster key", nil),
	}}
}

// showKey is GET /v1/x/secrets.
func showKey(r *request) error {
	if err := r.keys(); err != nil {
		return err
	}
	ctx, cancel := r.waitContext()
	defer cancel()
	return r.document(r.s.cfg.Secrets.KeyStatus(ctx))
}

// rotateKey is POST /v1/x/secrets/rotate with {"key_file": "/a/file/there"}, with {"fingerprint": "..."} for several conductors, or with no
// body. It returns 202; showKey reports the progress.
func rotateKey(r *request) error {
	if err := r.keys(); err != nil {
		return err
	}
	args, err := r.arguments("key_file", "fingerprint")
	if err != nil {
		return err
	}
	given := map[string]string{}
	for name := range args {
		if given[name], err = param.String(args, name); err != nil {
			return err
		}
	}
	r.tell("action", "rotate the cluster key")
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.Secrets.RotateKey(ctx, given["key_file"], given["fingerprint"]); err != nil {
		return unturned(err)
	}
	r.accepted("/v1/x/secrets")
	return nil
}

// dropKey is POST /v1/x/secrets/drop: 202, and showKey reports the progress.
func dropKey(r *request) error {
	if err := r.keys(); err != nil {
		return err
	}
	if _, err := r.arguments(); err != nil {
		return err
	}
	r.tell("action", "drop the old cluster key")
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.Secrets.DropKey(ctx); err != nil {
		return unturned(err)
	}
	r.accepted("/v1/x/secrets")
	return nil
}

// unturned converts the error of a rotation that did not start.
func unturned(err error) error {
	if errors.Is(err, persistence.ErrNoQuorum) || errors.Is(err, persistence.ErrUnknown) {
		return err
	}
	return &wire.Refusal{Status: http.StatusConflict, Text: err.Error()}
}

func (r *request) keys() error {
	if r.s.cfg.Secrets == nil {
		return errNoRoute
	}
	return r.operator()
}
