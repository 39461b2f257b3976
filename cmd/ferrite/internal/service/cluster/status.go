// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

const (
	statusTimeout = 8 * time.Second // for a conductor to list the members, unless it is the last hope
	headStart     = time.Second     // of each conductor before the next one is asked too
)

// statusAnswer is what one conductor says of the cluster.
type statusAnswer struct {
	url  string
	view *client.Cluster
	err  error
}

// status asks for all conductors. If the user has named several, it prefers the view of one with a quorum.
// It cannot use the client's fallback, because the members' own URLs may differ from the user's in scheme and path.
func (w *clusterClient) status(ctx context.Context) (*client.Cluster, error) {
	best, failures := w.askInTurn(ctx)
	if best.view != nil {
		w.learn(best.url, best.view)
		return best.view, nil
	}
	return nil, cmdutil.Explain(failures, w.flags)
}

// askInTurn asks the next conductor as soon as one has given no final answer, or has used its head start.
func (w *clusterClient) askInTurn(ctx context.Context) (best statusAnswer, failures error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	namesOne := len(cmdutil.Addresses(w.flags.URL)) == 1
	answers := make(chan statusAnswer, len(w.urls))

	toAsk := len(w.urls)
	for asked, answered := 0, 0; answered < toAsk; {
		var nextTurn <-chan time.Time
		if asked < toAsk {
			url := w.urls[asked]
			api, err := w.at(url)
			if err != nil {
				return statusAnswer{}, err
			}
			asked++
			hasAlternative := asked < len(w.urls)
			go func() {
				view, err := askStatus(ctx, api, hasAlternative)
				if client.Status(err) == http.StatusNotFound {
					err = fmt.Errorf("%w: %s is not a conductor of this version", err, cmdutil.WithoutPassword(url))
				}
				answers <- statusAnswer{url, view, err}
			}()
			nextTurn = time.After(headStart)
		}

		select {
		case <-nextTurn:
		case a := <-answers:
			answered++
			failures = errors.Join(failures, a.err)
			if a.err == nil && (best.view == nil || a.view.Quorum) {
				best = a
				time.AfterFunc(statusTimeout, cancel) // the last one is no longer the only hope
			}
			suffices := a.err == nil && (a.view.Quorum || namesOne)
			refused := client.Status(a.err) != 0 && client.Status(a.err) != http.StatusServiceUnavailable
			if suffices || ctx.Err() != nil {
				return best, failures
			}
			if refused { // a wrong password must not go round, but a slow conductor may still answer
				toAsk = asked
			}
		}
	}
	return best, failures
}

// askStatus asks one conductor, and closes its client.
func askStatus(ctx context.Context, api *client.Client, hasAlternative bool) (*client.Cluster, error) {
	defer api.Close()
	if !hasAlternative {
		return api.Cluster(ctx)
	}

	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	return api.Cluster(ctx)
}
