# SPDX-License-Identifier: GPL-3.0-or-later
# Tables of the demo, and an example for your own: which file, how it becomes typed (silver) and what is served (gold).
# The files are those of the `vega_datasets` package. Every field is explained in README.md.
version: 1
tables:
  - name: weather
    source:
      uri: file:///sources/seattle-weather.csv
      format: csv
      options:
        header: true
        types: {date: DATE, precipitation: DOUBLE, temp_max: DOUBLE, temp_min: DOUBLE, wind: DOUBLE, weather: VARCHAR}
        dateformat: "%Y/%m/%d"
    key: [date]
    silver:
      sql: |
        SELECT
          date,
          precipitation AS precipitation_mm,
          temp_max AS temp_max_c,
          temp_min AS temp_min_c,
          wind AS wind_ms,
          lower(trim(weather)) AS weather
        FROM source
      rules:
        - {rule: row_count, min: 1}
        - {rule: not_null, columns: [date, precipitation_mm, temp_max_c, temp_min_c, wind_ms, weather]}
        - {rule: unique}
        - {rule: range, column: date, min: 1900-01-01}
        - {rule: range, column: precipitation_mm, min: 0, max: 500}
        - {rule: range, column: temp_max_c, min: -60, max: 60}
        - {rule: range, column: temp_min_c, min: -60, max: 60}
        - {rule: range, column: wind_ms, min: 0, max: 60, severity: warn}
        - {rule: accepted_values, column: weather, values: [drizzle, fog, rain, snow, sun]}
        - {rule: expression, name: minimum not above maximum, sql: temp_min_c <= temp_max_c}
    gold:
      - name: weather
        rules:
          - {rule: row_count, min: 1}
      - name: weather_monthly
        key: [month]
        sql: |
          SELECT
            CAST(date_trunc('month', date) AS DATE) AS month,
            count(*) AS days,
            round(sum(precipitation_mm), 1) AS precipitation_mm,
            max(temp_max_c) AS temp_max_c,
            min(temp_min_c) AS temp_min_c,
            round(avg((temp_max_c + temp_min_c) / 2), 2) AS temp_mean_c,
            round(avg(wind_ms), 2) AS wind_mean_ms,
            count(*) FILTER (weather = 'rain') AS rain_days,
            count(*) FILTER (weather = 'sun') AS sun_days
          FROM silver
          GROUP BY ALL
        rules:
          - {rule: unique}
          - {rule: range, column: days, min: 1, max: 31}
          - {rule: expression, name: not more rain and sun than days, sql: rain_days + sun_days <= days}

  - name: electricity
    source:
      uri: file:///sources/iowa-electricity.csv
      format: csv
      options:
        header: true
        types: {year: DATE, source: VARCHAR, net_generation: BIGINT}
    key: [year, source]
    silver:
      sql: |
        SELECT CAST(extract('year' FROM year) AS INTEGER) AS year, trim(source) AS source, net_generation AS net_generation_gwh
        FROM source
      rules:
        - {rule: row_count, min: 1}
        - {rule: not_null, columns: [year, source, net_generation_gwh]}
        - {rule: unique}
        - {rule: range, column: year, min: 1950, max: 2100}
        - {rule: range, column: net_generation_gwh, min: 0}
        - {rule: accepted_values, column: source, values: [Fossil Fuels, Nuclear Energy, Renewables], severity: warn}

  - name: employment
    source:
      uri: file:///sources/us-employment.csv
      format: csv
      options:
        header: true
        types: {month: DATE}
    key: [month]
    silver:
      sql: |
        SELECT * RENAME (trade_transportation_utilties AS trade_transportation_utilities)
        FROM source
      rules:
        - {rule: row_count, min: 1}
        - {rule: not_null, columns: [month, nonfarm, private, government]}
        - {rule: unique}
        - {rule: range, column: nonfarm, min: 0}
        - {rule: expression, name: private and government make nonfarm, sql: abs(nonfarm - private - government) <= 2, severity: warn}
