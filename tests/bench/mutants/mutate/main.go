// This program puts mutants into Go files, in place, and prints their list as JSON.
//
//	mutate -entries FILE,FILE,... FILE...
//
// All mutants are compiled in. The environment variable MUTANT turns on the one with that number.
// Without the variable, the program behaves as before. All lines keep their numbers.
//
// Only functions that the entry files can reach are mutated. The entry files stay as they are.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"path/filepath"
	"strings"
)

const switchSource = `package %s

import (
	"os"
	"strconv"
)

var activeMutant, _ = strconv.Atoi(os.Getenv("MUTANT"))
`

// Mutant is one change of the source.
type Mutant struct {
	Number   int    `json:"number"` // The first mutant has the number 1.
	File     string `json:"file"`
	Line     int    `json:"line"`
	Function string `json:"function"`
	Kind     string `json:"kind"`
	Before   string `json:"before"`
	After    string `json:"after"`
}

type source struct {
	path   string
	text   string
	tree   *ast.File
	tokens *token.File
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func parse(paths []string) (sources []source) {
	for _, path := range paths {
		text, err := os.ReadFile(path)
		must(err)
		files := token.NewFileSet()
		tree, err := parser.ParseFile(files, path, text, 0)
		must(err)
		sources = append(sources, source{path, string(text), tree, files.File(tree.Pos())})
	}
	return sources
}

// reachable returns the names that the entry files mention, directly or through other declarations.
// It knows no types, so a mention of one method reaches all methods with that name.
func reachable(entries, others []source) map[string]bool {
	declarations := map[string][]ast.Node{}
	var open []ast.Node
	for _, file := range entries {
		open = append(open, file.tree)
	}
	for _, file := range others {
		for _, declaration := range file.tree.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok {
				name := function.Name.Name
				declarations[name] = append(declarations[name], function)
			} else if declaration.(*ast.GenDecl).Tok == token.VAR {
				open = append(open, declaration)
			}
		}
	}
	reached := map[string]bool{}
	for i := 0; i < len(open); i++ {
		ast.Inspect(open[i], func(node ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok && !reached[name.Name] {
				reached[name.Name] = true
				open = append(open, declarations[name.Name]...)
			}
			return true
		})
	}
	return reached
}

func main() {
	entries := flag.String("entries", "", "the files that call the mutated code")
	flag.Parse()
	sources := parse(flag.Args())
	reached := reachable(parse(strings.Split(*entries, ",")), sources)
	mutants := []Mutant{}
	for _, file := range sources {
		m := mutator{source: file, mutants: mutants}
		for _, declaration := range file.tree.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok && reached[function.Name.Name] {
				m.mutateFunction(function)
			}
		}
		mutants = m.mutants
		must(os.WriteFile(file.path, []byte(m.result()), 0o644))
		switchPath := filepath.Join(filepath.Dir(file.path), "active_mutant.go")
		switchText := fmt.Sprintf(switchSource, file.tree.Name.Name)
		must(os.WriteFile(switchPath, []byte(switchText), 0o644))
	}
	must(json.NewEncoder(os.Stdout).Encode(mutants))
}
