// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"fmt"
	"go/ast"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// TestLargeTypesOnlyShrink compares the types in largeTypes (archmap_test.go) with their records.
func TestLargeTypesOnlyShrink(t *testing.T) {
	packages, err := ourPackages()
	if err != nil {
		t.Fatal(err)
	}
	for _, large := range largeTypes {
		for _, w := range large.check(packages[large.pkg]) {
			t.Error(w)
		}
	}
}

func TestPlantedGrowth(t *testing.T) {
	const (
		method = "func (s *step) a() {}\n"
		helper = "func h(s *step) {}\nfunc init() { h(nil) }\n"
		good   = method + helper
		more   = "node.step has 2 helpers, and its record is 1: "
	)
	record := largeType{pkg: "node", name: "step", methods: 1, helpers: 1, entry: "apply"}
	for _, c := range []struct {
		name, text string
		want       []string
	}{
		{"nothing", good, nil},
		{"a new method", good + "func (step) b() {}", []string{"node.step has 2 methods, and its record is 1: give the new work"}},
		{"a method less", helper, []string{"node.step has 0 methods: lower its record"}},
		{"a helper less", method, []string{"node.step has 0 helpers: lower its record"}},
		{"a method becomes a function", helper + "func a(n int, s *step) {}\nfunc init() { a(1, nil) }", []string{"has 0 methods", more}},
		{"a generic function", good + "func g[T any](s step) {}\nfunc init() { g[int](step{}) }", []string{more}},
		{"a method of another type", good + "func (o other) m(s *step) {}\nfunc init() { other{}.m(nil) }", []string{more}},
		{"a method of a type that embeds it", good + "type wrap struct{ *step }\nfunc (w wrap) m() {}", []string{more}},
		{"a method of an alias", good + "type alias = step\nfunc (a *alias) m() {}", []string{more}},
		{"a handler in a table", good + "func handle(s *step) {}\nvar routes = []func(*step){handle}", nil},
		{"a message", good + "func (m Msg) apply(s *step) {}\nfunc init() { Msg{}.apply(nil) }", nil},
		{"another package's type", good + "func f(s *other.step) {}\nfunc init() { f(nil) }", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			packages, _, err := parse(fstest.MapFS{
				"node/a.go":      {Data: []byte("package node\n" + c.text)},
				"node/a_test.go": {Data: []byte("package node\nfunc (s *step) inATest() { handle(s) }")},
			})
			if err != nil {
				t.Fatal(err)
			}
			if got := record.check(packages["node"]); !slices.EqualFunc(got, c.want, strings.Contains) {
				t.Errorf("found %q, wanted %q", got, c.want)
			}
		})
	}
}

// check compares the type in the files of its package with its record.
func (l largeType) check(files []source) []string {
	var wrong []string
	compare := func(what string, found, record int) {
		has := fmt.Sprintf("%s.%s has %d %s", l.pkg, l.name, found, what)
		switch {
		case found > record:
			wrong = append(wrong, fmt.Sprintf("%s, and its record is %d: give the new work a type or a package of its own (CONTRIBUTING.md)", has, record))
		case found < record:
			wrong = append(wrong, fmt.Sprintf("%s: lower its record of %d in archmap_test.go", has, record))
		}
	}
	methods, helpers := l.count(files)
	compare("methods", methods, l.methods)
	compare("helpers", helpers, l.helpers)
	return wrong
}

// count returns the numbers of the type's methods and helpers, outside tests.
func (l largeType) count(files []source) (methods, helpers int) {
	var functions []*ast.FuncDecl
	called, wrappers := map[string]bool{}, map[string]bool{}
	for _, f := range files {
		if f.test {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				functions = append(functions, n)
			case *ast.CallExpr:
				called[calleeName(n.Fun)] = true
			case *ast.TypeSpec:
				wrappers[n.Name.Name] = wrappers[n.Name.Name] || l.wrappedBy(n.Type)
			}
			return true
		})
	}
	for _, f := range functions {
		receiver := ""
		if f.Recv != nil {
			receiver = localName(f.Recv.List[0].Type)
		}
		takes := slices.ContainsFunc(f.Type.Params.List, func(p *ast.Field) bool { return localName(p.Type) == l.name })
		switch {
		case receiver == l.name:
			methods++
		case receiver != "" && f.Name.Name == l.entry:
		case wrappers[receiver], takes && called[f.Name.Name]:
			helpers++
		}
	}
	return methods, helpers
}

// wrappedBy reports whether a type's definition is another name for the large type, or embeds it.
func (l largeType) wrappedBy(definition ast.Expr) bool {
	s, ok := definition.(*ast.StructType)
	if !ok {
		return localName(definition) == l.name
	}
	return slices.ContainsFunc(s.Fields.List, func(f *ast.Field) bool { return f.Names == nil && localName(f.Type) == l.name })
}

// localName returns the name in T, *T or T[P]; "" = the expression is something else, such as a name from another package.
func localName(x ast.Expr) string {
	switch x := x.(type) {
	case *ast.Ident:
		return x.Name
	case *ast.StarExpr:
		return localName(x.X)
	case *ast.IndexExpr:
		return localName(x.X)
	case *ast.IndexListExpr:
		return localName(x.X)
	}
	return ""
}

// calleeName returns the name of the function or method that a call names.
func calleeName(x ast.Expr) string {
	if s, ok := x.(*ast.SelectorExpr); ok {
		return s.Sel.Name
	}
	return localName(x)
}
