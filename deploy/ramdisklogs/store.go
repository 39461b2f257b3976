// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ramdisklogs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/deploy/ramdisklogs/logbundle"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// Limits of the known secrets. Each costs a pass over the logs; others are still found by their context.
const (
	maxSecrets    = 100
	maxSecretSize = 8 << 10
	maxDriveSize  = 4 << 20
)

var errDiskLow = errors.New("its disk is nearly full")

// store redacts a job's archive and writes it.
func (k *Keeper) store(j *job) error {
	if k.cfg.DiskFull() {
		return errDiskLow
	}
	about := logbundle.About{
		ID: j.time.Format(idTime) + "-" + j.key, Time: j.time, Flow: j.occasion.Flow, Failed: j.occasion.Failed, Conductor: k.cfg.Name,
		Owner: fmt.Sprintf("%.1000s", j.n.PlacedOwner),
	}
	var files []logbundle.File
	problem := j.problem
	if problem == nil {
		files, problem = logbundle.Unpack(j.archive)
	}
	if problem != nil {
		about.Problem = problem.Error()
	}
	s := k.secretsOf(j.n)
	return k.folder.add(j.n, about.ID, logbundle.Pack(about, files, func(text string) string { return s.known.Log(text, s.documents) }))
}

// secrets are the values of a node that must not appear in its logs.
type secrets struct {
	known     *redact.Redactor
	count     int
	documents redact.Lines
}

func (k *Keeper) secretsOf(n *node.Node) *secrets {
	s := &secrets{known: redact.New(), documents: redact.Lines{}}
	s.learn(n.InternalInfo(), false)
	s.learn(n.DriverInfo, false)
	if i := cmp.Or(n.Intent, n.Paused); i != nil {
		for _, step := range i.Steps {
			s.learn(step.Args, false)
		}
	}
	s.learn(node.Without(n.InstanceInfo, "configdrive"), false)
	s.learn(n.Properties, false)
	s.learn(n.Extra, false)
	drive := n.InstanceInfo["configdrive"]
	if ref, stored := n.StoredDrive(); stored && ref.Size <= maxDriveSize {
		drive, _ = k.cfg.Drive(ref) // a drive that was replaced meanwhile is found by its context only
	}
	if parts, ok := drive.(map[string]any); ok {
		s.learn(parts, false)
		s.learnDocument(parts["user_data"])
		s.learnDocument(parts["vendor_data"])
	}
	return s
}

// learn finds the strings below secret keys, and the passwords in URLs.
func (s *secrets) learn(value any, secret bool) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			s.learn(v[key], secret || node.SecretKey(key))
		}
	case []any:
		for _, item := range v {
			s.learn(item, secret)
		}
	case string:
		noRoom := len(v) > maxSecretSize || s.count == maxSecrets
		if noRoom || !secret && !redact.HasURLSecret(v) {
			return
		}
		s.count++
		s.known.Learn([]string{v})
		if secret {
			s.known.Add(v)
		}
		if _, password, ok := strings.Cut(v, ":"); ok && secret && !strings.Contains(v, "://") { // a pull secret may be user:password
			s.known.Add(password)
		}
	}
}

func (s *secrets) learnDocument(value any) {
	switch v := value.(type) {
	case map[string]any:
		for _, item := range v {
			s.learnDocument(item)
		}
	case []any:
		for _, item := range v {
			s.learnDocument(item)
		}
	case string:
		s.documents.Add(v)
	}
}
