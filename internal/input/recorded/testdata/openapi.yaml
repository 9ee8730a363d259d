openapi: 3.0.3
info: {title: Shop, version: 1.0}
servers:
  - url: https://{stage}.shop.example/v1/
    variables: {stage: {default: test}}
security: [{bearer: []}]
paths:
  /items:
    get:
      operationId: listItems
      parameters:
        - &required {in: query, name: since, required: true, example: 2026-03-02}
        - {<<: *required, name: tag, example: [tea, R&D]}
        - {in: query, name: page, schema: {type: integer}}
      responses: {200: {description: ok}}
    post:
      operationId: addItem
      security: [{key: []}]
      requestBody:
        content:
          application/xml: {schema: {$ref: "#/components/schemas/Item"}}
          application/json: {schema: {$ref: "#/components/schemas/Item"}}
      responses: {303: {description: made}}
  /items/{id}:
    parameters: [{in: path, name: id, required: true, schema: {type: integer, minimum: 9}}]
    get: {}
    delete: {}
  /users/{name}:
    get:
      security: []
      parameters: [{in: path, name: name, required: true, examples: {one: {value: ann lee}}}]
  /session:
    post:
      security: []
      requestBody:
        content:
          application/x-www-form-urlencoded: {example: {user: ann, password: hunter2}}
  /events:
    get:
      responses: {200: {description: news, content: {text/event-stream: {}}}}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer}
    key: {type: apiKey, in: header, name: X-Shop}
  schemas:
    Item:
      required: [id, name, size, parts]
      properties:
        id: {type: integer, readOnly: true}
        name: {type: string, example: green tea}
        size: {type: string, enum: [S, M]}
        note: {type: string}
        parts: {type: array, items: {$ref: "#/components/schemas/Item"}}
