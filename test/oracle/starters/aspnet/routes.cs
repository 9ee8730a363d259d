// install.sh adds this to the generated Program.cs. A filter checks the token, because JwtBearer is a NuGet package.
var expected = "Bearer " + File.ReadAllText("token.txt").Trim();
var orders = Enumerable.Range(1, 2000).Select(id => new { Id = id, Pier = id % 20, Price = id * 1.5m }).ToArray();
var api = app.MapGroup("/orders").AddEndpointFilter(async (call, next) =>
    call.HttpContext.Request.Headers.Authorization == expected ? await next(call) : Results.Unauthorized());
api.MapGet("/", () => orders.TakeLast(50));
api.MapGet("/{id:range(1,2000)}", (int id) => orders[id - 1]);
api.MapGet("/totals", () => orders.GroupBy(o => o.Pier).ToDictionary(g => g.Key, g => g.Sum(o => o.Price)));
app.MapGet("/health", () => "ok");
