// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/node/enroll"
	"ferrite/node/inventory/wire"
)

// changeWriter sends the requests of changes.
type changeWriter struct {
	api      *client.Client
	retry    func(ctx context.Context, idempotent bool, request func() error) error
	released map[*enroll.Change]func() error // runs the protection and the release of a change that has one, once
}

func (w *changeWriter) apply(ctx context.Context, c *enroll.Change) (end string, err error) {
	if w.released[c] == nil {
		err = w.run(ctx, c, c.ProtectionSteps())
	}
	for _, other := range c.Needs {
		if err == nil && w.released[other]() != nil {
			err = fmt.Errorf("it takes the name or the BMC of %s, which could not be changed", other.Name)
		}
	}
	if release := w.released[c]; release != nil && err == nil {
		err = release()
	}
	if err == nil {
		err = w.run(ctx, c, c.Steps())
	}
	if err != nil || c.Serial == "" {
		return "changed", err
	}
	return w.compareNewBMC(ctx, c)
}

// compareNewBMC returns the conductor's verdict on the machine at a node's new address.
func (w *changeWriter) compareNewBMC(ctx context.Context, c *enroll.Change) (end string, _ error) {
	var verdict wire.SerialVerdict
	err := w.retry(ctx, true, func() error {
		return w.api.Do(ctx, http.MethodPost, "/v1/x/nodes/"+c.UUID+"/hardware/compare", map[string]string{"serial": c.Serial}, &verdict)
	})
	switch {
	case err != nil:
		return "", fmt.Errorf(`it was changed, but not compared: check the serial number in "ferrite node inventory NAME --refresh": %w`, err)
	case verdict.Error != "":
		return "", batch.NotSent(errors.New("it was changed; " + verdict.Error))
	}
	return "changed" + serialNote(verdict.SerialCheck), nil
}

// stepTries is how often a step reads its node again because the node has changed in other ways.
const stepTries = 5

func (w *changeWriter) run(ctx context.Context, c *enroll.Change, steps []enroll.Step) (err error) {
	for _, step := range steps {
		for range stepTries {
			if err = w.retry(ctx, true, func() error { return w.send(ctx, c, step) }); client.Status(err) != http.StatusPreconditionFailed {
				break
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// send reads the node, and writes what the step makes of it, unless the node has changed in between.
func (w *changeWriter) send(ctx context.Context, c *enroll.Change, step enroll.Step) error {
	raw, etag, err := w.api.RawNodeWithETag(ctx, c.UUID)
	if err != nil {
		return err
	}
	fields, err := wire.DecodeObject(raw)
	if err != nil {
		return err
	}
	now := enroll.NewStored(fields)
	if c.ChangesPorts() {
		ports, err := listObjects(ctx, w.api, "ports", "?node="+c.UUID+"&")
		if err != nil {
			return err
		}
		stored := make([]enroll.StoredPort, len(ports))
		for i, port := range ports {
			stored[i] = enroll.NewStoredPort(port)
		}
		now.SetPorts(stored)
	}
	q, err := step(now)
	switch {
	case err != nil:
		return batch.NotSent(err)
	case q == nil:
		return nil
	case !q.ToNode:
		etag = ""
	}
	return w.api.IfMatch(etag).Do(ctx, q.Method, q.Path, q.Body, nil)
}
