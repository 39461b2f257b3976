// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cluster/clusterkey"
	"ferrite/internal/host/launch"
)

// trio is a site with three conductors. The site's own is one that is not killed, and commands know all addresses.
type trio struct {
	*site
	members map[string]*launch.Process // by name
	client  *client.Client
}

func (t *trio) start(ctx context.Context, flags ...string) error {
	if err := t.startMachines(ctx); err != nil {
		return err
	}
	key := filepath.Join(t.Dir, "cluster.key")
	if err := os.WriteFile(key, []byte(clusterkey.New()), 0o600); err != nil {
		return err
	}
	all, err := launch.Cluster(key, "127.0.0.1", "127.0.0.1", "127.0.0.1")
	if err != nil {
		return err
	}

	var urls []string
	t.members = map[string]*launch.Process{}
	for i, c := range all {
		c.Dir = filepath.Join(t.Dir, c.Name)
		args := slices.Concat([]string{"serve", "--notification-level", "info"}, c.Flags(), t.bootFlags, flags)
		if i > 0 { // the machines boot from the first
			boot, err := launch.Address("127.0.0.1")
			if err != nil {
				return err
			}
			args = append(args, "--boot-listen", boot)
		}
		if t.conductor, err = launch.Start(launch.Command(t.Binary, args...), c.Dir+".log"); err != nil {
			return err
		}
		t.members[c.Name], urls = t.conductor, append(urls, "http://"+c.API)
	}

	t.api = strings.Join(urls, ",")
	t.client = client.New(urls[0])
	_, err = t.leader(ctx)
	return err
}

// leader waits until all conductors vote. It returns their leader, and makes another one the site's own.
func (t *trio) leader(ctx context.Context) (leader *launch.Process, _ error) {
	voteless := func(m client.Member) bool { return m.Role != "leader" && m.Role != "voter" }
	err := launch.Await(ctx, answerTime, func() error {
		status, err := t.client.Cluster(ctx)
		if err != nil {
			return err
		}
		leader = t.members[status.Leader]
		if leader == nil || len(status.Members) < len(t.members) || slices.ContainsFunc(status.Members, voteless) {
			return errors.New("not all conductors vote")
		}
		return nil
	}, t.conductor)
	if err != nil {
		return nil, fmt.Errorf("looking for the leader: %w", err)
	}

	for _, p := range t.members {
		if p != leader {
			t.conductor = p
		}
	}
	return leader, nil
}

func (t *trio) stop() {
	for _, p := range t.members {
		p.Kill()
	}
	if t.client != nil {
		t.client.Close()
	}
	t.site.stop()
}
