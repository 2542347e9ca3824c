openapi: 3.1.0
servers: [{url: "http://h:{p}/v1", variables: {p: {default: 80}}}]
paths:
  /a/{id}/{key+}:
    parameters:
    - {name: id, in: path, schema: {type: number, minimum: 0.1, exclusiveMaximum: 1}}
    - {name: q, in: query, style: deepObject, examples: {a: {value: {b: 1}}}}
    - {name: h, in: header, explode: false, schema: {items: {enum: [1]}, maxItems: 2}}
    - {name: c, in: cookie, content: {application/json: {}}}
    put:
      requestBody: {content: {application/json: {schema: {$ref: "#/A"}}}}
      responses: {200: {$ref: "#/B"}}
A:
  oneOf: [$ref: "#/B", $ref: "api#/C"]
  discriminator: {propertyName: t, mapping: {b: B}}
B:
  allOf: [$ref: "#/A", required: [n]]
  properties: {n: {$ref: "#/B"}, r: {readOnly: true}, k: {const: 1}}
C: {type: [object, string, "null"], additionalProperties: {anyOf: [nullable: true]}}
