// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"

	"ferrite/httpapi/internal/auth/userfiles"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
)

// UserPeer is a registered conductor that may have local users.
type UserPeer = userfiles.Peer

// UserFile compares one file of users or roles between the conductors.
type UserFile = userfiles.Comparison

func userFileRoutes() []route {
	files := openapi.Object("files!", openapi.Array(openapi.For[UserFile]("UserFile")))
	return []route{{
		method: get, path: "/x/user-files", rule: policy.Must("cluster:get"), handle: strict(showUserFiles),
		doc: openapi.OK("Compare the conductors' files of users and roles", files),
	}}
}

// showUserFiles is GET /v1/x/user-files.
func showUserFiles(r *request) error {
	r.validator.volatile = true
	return r.document(map[string]any{"files": r.s.UserFiles()})
}

// UserFiles compares the files of users and roles (A11). It returns none without http_basic, and none while this
// conductor is cut off, because it then has old reports of the others.
func (s *Server) UserFiles() []UserFile {
	if s.auth.UserFiles == nil || (tokenReplica{s}).CutOff() {
		return []UserFile{}
	}
	return s.auth.UserFiles.Compare()
}

// ReportUserFiles keeps the others informed of those files until ctx ends. The conductor runs it once it serves.
func (s *Server) ReportUserFiles(ctx context.Context) error {
	if s.auth.UserFiles != nil {
		s.auth.UserFiles.Run(ctx, s.cfg.Logger)
	}
	return nil
}
