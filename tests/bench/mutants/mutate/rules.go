package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
	"sort"
	"strings"
)

var (
	// These calls only log or assert, as r.logger.Panicf and traceCommit do.
	logging = regexp.MustCompile(
		`^(panic$|log\.|fmt\.F?[Pp]rint|trace|assert)|(?i:logger)(\(\))?\.`)
	// These functions only format text.
	formatting = regexp.MustCompile(`^(String|Describe.*|MarshalJSON)$`)
	// Leaving out one half of such a pair is a mistake in locking, and not in the protocol.
	locking = regexp.MustCompile(`\.R?(Lock|Unlock)$`)

	lineComment = regexp.MustCompile(`\s//[^"\n]*\n`)

	turned = map[token.Token]token.Token{token.EQL: token.NEQ, token.NEQ: token.EQL,
		token.LSS: token.GEQ, token.GEQ: token.LSS, token.GTR: token.LEQ, token.LEQ: token.GTR}
	offByOne = map[token.Token]token.Token{token.LSS: token.LEQ, token.LEQ: token.LSS,
		token.GTR: token.GEQ, token.GEQ: token.GTR}
)

type insertion struct {
	offset int
	order  int // This sorts insertions at one offset, so that they nest properly.
	text   string
}

// mutator finds the mutants of one file. It only inserts text, and never a line break.
type mutator struct {
	source
	function   string
	mutants    []Mutant
	insertions []insertion
}

// exactly returns the source of a node as it is written.
func (m *mutator) exactly(node ast.Node) string {
	return m.text[m.tokens.Offset(node.Pos()):m.tokens.Offset(node.End())]
}

// of returns the source of a node on one line, for people to read.
func (m *mutator) of(node ast.Node) string {
	return strings.Join(strings.Fields(lineComment.ReplaceAllString(m.exactly(node), "\n")), " ")
}

// add records a mutant, and wraps the node in a prefix and a suffix. In these, $on and $off say
// whether the mutant is active. Outer nodes must be wrapped before the nodes within them.
func (m *mutator) add(node ast.Node, kind, before, after, prefix, suffix string) {
	number := len(m.mutants) + 1
	m.mutants = append(m.mutants,
		Mutant{number, m.path, m.tokens.Line(node.Pos()), m.function, kind, before, after})
	fill := strings.NewReplacer("$on", fmt.Sprint("activeMutant == ", number),
		"$off", fmt.Sprint("activeMutant != ", number))
	m.insertions = append(m.insertions,
		insertion{m.tokens.Offset(node.Pos()), number, fill.Replace(prefix)},
		insertion{m.tokens.Offset(node.End()), -number, fill.Replace(suffix)})
}

// force makes a condition true or false. The condition is still evaluated, for its side effects.
func (m *mutator) force(condition ast.Expr, value bool, kind, before, after string) {
	suffix := ") && $off)"
	if value {
		suffix = ") || $on)"
	}
	m.add(condition, kind, before, after, "((", suffix)
}

func (m *mutator) result() string {
	sort.Slice(m.insertions, func(i, j int) bool {
		a, b := m.insertions[i], m.insertions[j]
		return a.offset < b.offset || a.offset == b.offset && a.order < b.order
	})
	var text strings.Builder
	copied := 0
	for _, insertion := range m.insertions {
		text.WriteString(m.text[copied:insertion.offset] + insertion.text)
		copied = insertion.offset
	}
	return text.String() + m.text[copied:]
}

func (m *mutator) mutateFunction(function *ast.FuncDecl) {
	m.function = function.Name.Name
	onlyText := formatting.MatchString(m.function) || logging.MatchString(m.function)
	if function.Body == nil || onlyText {
		return
	}
	listed := map[ast.Node]bool{} // Only a statement in a list can be wrapped in an if.
	list := func(statements []ast.Stmt) {
		for _, statement := range statements {
			listed[statement] = true
		}
	}
	ast.Inspect(function.Body, func(node ast.Node) bool {
		if m.onlyLogs(node) {
			return false
		}
		if listed[node] {
			m.leaveOut(node)
		}
		switch node := node.(type) {
		case *ast.BlockStmt:
			list(node.List)
		case *ast.CaseClause:
			list(node.Body)
		case *ast.CommClause:
			list(node.Body)
		case *ast.IfStmt:
			m.dropGuard(node)
		case *ast.BinaryExpr:
			m.changeComparison(node)
			m.dropOperands(node)
		}
		return true
	})
}

// onlyLogs reports whether a node has no other effect than a line in the log or a failed assertion.
func (m *mutator) onlyLogs(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CallExpr:
		return logging.MatchString(m.of(node.Fun)) || m.of(node) == "must(err)"
	case *ast.ExprStmt:
		return m.onlyLogs(node.X)
	case *ast.BlockStmt:
		for _, statement := range node.List {
			if !m.onlyLogs(statement) {
				return false
			}
		}
		return true
	case *ast.IfStmt:
		return m.onlyLogs(node.Body) && (node.Else == nil || m.onlyLogs(node.Else))
	}
	return false
}

// leaveOut skips a call or an assignment. A declaration has to stay.
func (m *mutator) leaveOut(node ast.Node) {
	switch node := node.(type) {
	case *ast.ExprStmt:
		if call, ok := node.X.(*ast.CallExpr); !ok || locking.MatchString(m.of(call.Fun)) {
			return
		}
	case *ast.AssignStmt:
		if node.Tok == token.DEFINE {
			return
		}
	case *ast.IncDecStmt:
	default:
		return
	}
	m.add(node, "left-out", m.of(node), "", "if $off { ", " }")
}

// dropGuard ignores the condition of an if. An early exit is then never taken, and any other body
// always runs.
func (m *mutator) dropGuard(node *ast.IfStmt) {
	runs := true
	if count := len(node.Body.List); count > 0 {
		switch node.Body.List[count-1].(type) {
		case *ast.ReturnStmt, *ast.BranchStmt:
			runs = false
		}
	}
	m.force(node.Cond, runs, "guard", "if "+m.of(node.Cond), fmt.Sprint("if ", runs))
}

// dropOperands drops each side of && and ||. A chain such as a && b && c gives three mutants.
func (m *mutator) dropOperands(node *ast.BinaryExpr) {
	if node.Op != token.LAND && node.Op != token.LOR {
		return
	}
	if left, ok := node.X.(*ast.BinaryExpr); !ok || left.Op != node.Op {
		m.force(node.X, node.Op == token.LAND, "guard", m.of(node), m.of(node.Y))
	}
	m.force(node.Y, node.Op == token.LAND, "guard", m.of(node), m.of(node.X))
}

func (m *mutator) changeComparison(node *ast.BinaryExpr) {
	with := func(operator token.Token) string {
		return fmt.Sprint(m.of(node.X), " ", operator, " ", m.of(node.Y))
	}
	if operator, ok := turned[node.Op]; ok {
		m.add(node, "turned", m.of(node), with(operator), "((", ") != ($on))")
	}
	// This mutant repeats the operands, which is possible only if they are on one line.
	if operator, ok := offByOne[node.Op]; ok && !strings.Contains(m.exactly(node), "\n") {
		prefix := fmt.Sprintf("($on && %s %s %s || $off && ",
			m.exactly(node.X), operator, m.exactly(node.Y))
		m.add(node, "off-by-one", m.of(node), with(operator), prefix, ")")
	}
}
