openapi: 3.0.3
info: {title: Tickets, version: "1"}
paths:
  /tickets:
    post:
      operationId: openTicket
      requestBody: {$ref: "#/components/requestBodies/Ticket"}
      responses: {"200": {description: The new ticket with its id}}
    get:
      operationId: findTickets
      parameters:
        - {name: team, in: query, required: true, schema: {$ref: "#/components/schemas/Team"}}
      responses: {"200": {description: The ids of the team's tickets}}
  /tickets/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      operationId: getTicket
      responses: &ticket
        "200": {description: The ticket}
        "404": {description: There is no such ticket}
    put:
      operationId: editTicket
      requestBody: {$ref: "#/components/requestBodies/Ticket"}
      responses: *ticket
    delete:
      operationId: closeTicket
      responses: *ticket
components:
  schemas:
    Team: {type: string, enum: [network, storage]}
  requestBodies:
    Ticket:
      required: true
      content:
        application/json:
          schema:
            type: object
            required: [team]
            properties:
              team: {$ref: "#/components/schemas/Team"}
              title: {type: string}
