// Answers GET /cheapest?above=100 with the ten cheapest of 20,000 products above that price.
var products = Enumerable.Range(0, 20_000).Select(i => new Product(i, $"cup {i}", i * 7919 % 20_011)).ToArray();

var app = WebApplication.CreateBuilder(args).Build();
app.MapGet("/healthz", () => Results.Ok());
app.MapGet("/cheapest", (int above) => products.Where(p => p.Price > above).OrderBy(p => p.Price).Take(10));
var address = Environment.GetEnvironmentVariable("ADDRESS") ?? "127.0.0.1";
app.Run($"http://{address}:{Environment.GetEnvironmentVariable("PORT")}");

record Product(int Id, string Name, int Price);
