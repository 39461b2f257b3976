// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"fmt"
	"io"
	"net/http"
)

// Backup writes the conductor's backup (GET /v1/x/backup) to w, however long it takes. It returns the bytes written; a
// backup that broke off is an error, but a caller that keeps it should still verify it (archive.CheckBackup).
func (c *Client) Backup(ctx context.Context, w io.Writer) (int64, error) {
	const path = "/v1/x/backup"
	body, err := c.stream(ctx, http.MethodGet, path)
	if err != nil {
		return 0, err
	}
	defer body.Close()
	n, err := io.Copy(w, body)
	if err != nil {
		return n, fmt.Errorf("GET %s: the backup broke off after %d bytes: %w", path, n, err)
	}
	return n, nil
}

// stream sends a request without a body, and returns the body of an answer that may take any time.
func (c *Client) stream(ctx context.Context, method, path string) (io.ReadCloser, error) {
	if c.baseErr != nil {
		return nil, c.baseErr
	}
	q, err := http.NewRequestWithContext(ctx, method, c.base.String()+path, nil)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", method, path, err)
	}
	q.Header.Set("User-Agent", c.agent)
	c.sign(q)
	long := *c.http
	long.Timeout = 0 // ctx ends it
	r, err := long.Do(q)
	if err != nil {
		return nil, err
	}
	if r.StatusCode != http.StatusOK {
		defer r.Body.Close()
		b, err := io.ReadAll(io.LimitReader(r.Body, 64<<10))
		if err != nil {
			return nil, fmt.Errorf("%s %s: %d, and the answer broke off: %w", method, path, r.StatusCode, err)
		}
		return nil, readError(method, path, r, b)
	}
	c.tellStale(r)
	return r.Body, nil
}

// KeyStatus describes the key that secrets are sealed with: fingerprints, never keys.
type KeyStatus struct {
	Key      string `json:"key"`       // the key that seals
	Rotating string `json:"rotating"`  // the key that is being replaced; "" = no rotation is under way
	Resealed int    `json:"resealed"`  // records sealed again since the conductor started
	Left     int    `json:"left"`      // records still to reseal, as of the last scan
	Problem  string `json:"problem"`   // why a rotation waits
	KeyFile  string `json:"key_file"`  // where the conductor keeps its key
	NextStep string `json:"next_step"` // what the operator has to do

	// KeyPlaces has, by fingerprint, the file on the conductor's host that holds each key now.
	KeyPlaces map[string]string `json:"key_places,omitzero"`

	// In a cluster only:
	Phase   string      `json:"phase,omitempty"`   // keeping, sealing, sealed, dropping; "" = no rotation is under way
	NewKey  string      `json:"new_key,omitempty"` // of a rotation that is under way
	OldKey  string      `json:"old_key,omitempty"` // the key that may be dropped
	Members []KeyMember `json:"members,omitempty"`
}

// KeyMember lists the keys that one cluster member has.
type KeyMember struct {
	Name    string   `json:"name"`
	Key     string   `json:"key,omitempty"`    // the key that it seals with
	Others  []string `json:"others,omitempty"` // further keys that it can unseal with
	Problem string   `json:"problem,omitempty"`
}

// KeyStatus asks for the state of the key (GET /v1/x/secrets).
func (c *Client) KeyStatus(ctx context.Context) (KeyStatus, error) {
	var out KeyStatus
	err := c.call(ctx, http.MethodGet, "/v1/x/secrets", nil, &out)
	return out, err
}

// RotateKey starts resealing all secrets with the key in a file on the conductor's machine; "" = a new key. A cluster takes no file, but
// the fingerprint of a key that all members have, "" = the only one. KeyStatus reports completion.
func (c *Client) RotateKey(ctx context.Context, file, fingerprint string) error {
	in := map[string]string{}
	if file != "" {
		in["key_file"] = file
	}
	if fingerprint != "" {
		in["fingerprint"] = fingerprint
	}
	return c.call(ctx, http.MethodPost, "/v1/x/secrets/rotate", in, nil)
}

// DropKey starts dropping a cluster's old key, once nothing is sealed with it. KeyStatus reports completion.
func (c *Client) DropKey(ctx context.Context) error {
	return c.call(ctx, http.MethodPost, "/v1/x/secrets/drop", nil, nil)
}
